import type { ByteReader, ByteWriter } from '@rfs/base/bytes';
import type { Clock } from '@rfs/base/env';
import { type Failure, isFailure } from '@rfs/base/failure';
import { Step, StepTimer } from '@rfs/base/slow-operations';
import type { RecordChannel } from '@rfs/base/threads';
import { RELAY_TO_MAIN_THREAD } from '@rfs/protocol/rpc';
import type { CallContext, Identity, ReplySink } from '@rfs/protocol/service';
import type { TopCalls } from '../admin/index.js';
import type {
  AccessTimeUpdater,
  AuditedOperation,
  AuditLog,
  BlockReplicas,
  CallerResolver,
  ReplicaLocator,
  ServeCall,
} from '../clients/index.js';
import type { AccessDecision, Caller, StateMachine } from '../namespace/index.js';
import type { CallQueueUsage, CallRouter, FairCallQueue } from '../routing/index.js';
import {
  type CallerFacts,
  GRANT_STEPS,
  type LocationQuery,
  ROWS_ACK_BYTES,
  readLocationQuery,
  WORKER_METHODS,
  type WorkerMethod,
  WorkerRecord,
  writeBlockReplicas,
} from './records.js';

/** A worker that has not handled this many bytes of rows gets no more. It starts over when it has caught up. */
const MAX_UNAPPLIED_ROW_BYTES = 64 << 20;
const MAX_KNOWN_CALLERS = 10_000;
/** The memory of a block in a waiting query. */
const QUERIED_BLOCK_BYTES = 96;
const NO_CLIENT_ID = new Uint8Array(0);
const NO_REQUEST = {};

export interface WorkerLinkDeps {
  readonly machine: Pick<StateMachine, 'appliedIndex' | 'reloads' | 'rowWatchers' | 'federation' | 'damage'>;
  readonly store: {
    /** What a worker needs to open the store's durable states; undefined if it cannot. */
    location(): string | undefined;
    /** Begins to make all applied rows durable. */
    flush(): void;
  };
  readonly clock: Clock;
  readonly callers: CallerResolver;
  readonly callQueue: FairCallQueue;
  readonly router: CallRouter;
  readonly replicas: ReplicaLocator;
  readonly accessTimes: AccessTimeUpdater;
  readonly topCalls: TopCalls;
  /** Gets the calls that workers have completed. */
  readonly onCall: (method: WorkerMethod, tookMs: number, failed: boolean) => void;
  readonly audit: AuditLog | undefined;
}

/** Returns the caller if a worker's connection may make this call now. See `RelayMainEnd.admit`. */
export type ConnectionCheck = (connectionId: number, method: WorkerMethod, nowMs: number) => Identity | undefined;

/** What a link needs of the hub. `WorkerHub` documents `publish`. */
interface Hub {
  publish(): void;
  forget(): void;
}

/**
 * The main thread's side of one worker. Each read of the worker needs a grant. It passes the checks of its connection, the
 * fair queue and the router here, as any other call does, so a worker keeps no right that could be revoked. The grant has
 * the caller's groups and the replicas of the blocks, and follows all applied rows on the channel. The worker's response
 * is therefore the one that the main thread would have given at that moment.
 */
export class WorkerLink {
  private readonly deps: WorkerLinkDeps;
  private readonly hub: Hub;
  private readonly channel: RecordChannel;
  private readonly check: ConnectionCheck;
  private readonly locate: ServeCall;
  /** The callers that the worker knows, by user. */
  private readonly sentCallers = new Map<string, Caller>();
  private queueRevision = 0;
  private location: string | undefined = undefined;
  /** False while the worker gets no rows. */
  private follows = false;
  private unappliedRowBytes = 0;
  private queueLength = 0;
  private isClosed = false;

  constructor(deps: WorkerLinkDeps, hub: Hub, channel: RecordChannel, check: ConnectionCheck) {
    const { callQueue, topCalls } = deps;
    this.deps = deps;
    this.hub = hub;
    this.channel = channel;
    this.check = check;
    this.locate = callQueue.metered((_method, _request, context, sink) => this.grant(context as WaitingRead, sink));
    channel.on(WorkerRecord.READ, (reader) => this.admit(reader));
    channel.on(WorkerRecord.ROWS_APPLIED, (reader) => {
      this.unappliedRowBytes -= reader.varint64();
      if (this.follows || this.unappliedRowBytes >= ROWS_ACK_BYTES) return;
      hub.publish();
      this.follow(this.location, deps.machine.appliedIndex);
    });
    channel.on(WorkerRecord.FLUSH, () => deps.store.flush());
    channel.on(WorkerRecord.COMPLETED, (reader) => {
      const method = WORKER_METHODS[reader.uint8()] as WorkerMethod;
      const failed = reader.uint8() === 1;
      topCalls.total++;
      deps.onCall(method, reader.varint64() / 1000, failed);
    });
    channel.on(WorkerRecord.SAMPLE, () => topCalls.addSample(...channel.attached<Parameters<TopCalls['addSample']>>()));
    channel.on(WorkerRecord.ACCESSED, (reader) => deps.accessTimes.addRemote([reader.varint64()]));
    channel.on(WorkerRecord.AUDIT_LINE, (reader) => deps.audit!.append(reader.utf8(reader.varint32())));
    channel.on(WorkerRecord.DECISION, () =>
      deps.callers.gate!.audit!(...channel.attached<[AuditedOperation, AccessDecision]>()),
    );
    channel.on(WorkerRecord.QUEUE_USAGE, () => {
      const usage = channel.attached<CallQueueUsage>();
      callQueue.addUsage(usage);
      this.setQueueLength(usage.length);
    });
  }

  /** Used by the hub: the worker drops its rows, and follows this store from `index` on. */
  follow(location: string | undefined, index: number): void {
    this.location = location;
    this.follows = location !== undefined;
    this.channel.send(WorkerRecord.FOLLOW).varint64(index);
    this.channel.attach(location);
  }

  /** Used by the hub. */
  sendRows(rows: Uint8Array, index: number): void {
    this.follows &&= this.unappliedRowBytes < MAX_UNAPPLIED_ROW_BYTES;
    if (!this.follows) return;
    this.unappliedRowBytes += rows.length;
    const writer = this.channel.sendLater(WorkerRecord.ROWS);
    writer.varint64(index);
    writer.delimited(rows);
  }

  /** The worker is lost. */
  close(): void {
    this.isClosed = true;
    this.setQueueLength(0);
    this.hub.forget();
  }

  private admit(reader: ByteReader): void {
    const { clock, callQueue } = this.deps;
    const ticket = reader.varint64();
    const connectionId = reader.varint64();
    const method = WORKER_METHODS[reader.uint8()] as WorkerMethod;
    const stateId = reader.zigzag64();
    const query = readLocationQuery(reader);
    const nowMs = clock.monotonicMs();
    const timer = new StepTimer(clock, Step.fairQueue, nowMs);
    const identity = this.check(connectionId, method, nowMs);
    // Groups that an identity provider has asserted belong to the connection, and not to its user.
    if (identity === undefined || identity.groups !== undefined) this.deny(ticket, timer);
    else {
      const read = new WaitingRead(this, ticket, identity, stateId, query, nowMs, timer);
      callQueue.admit(method, NO_REQUEST, read, read, this.route);
    }
  }

  private readonly route: ServeCall = (method, _request, context, sink) =>
    this.deps.router.admitWorkerRead(method, context, sink, this.locate);

  private grant(read: WaitingRead, sink: ReplySink<unknown>): void {
    const { callers, machine } = this.deps;
    const { channel } = this;
    this.hub.publish();
    const caller = callers.cached(read.user, read.receivedMs);
    const isUsual =
      this.follows && !this.isClosed && machine.damage === undefined && callers.gate?.awaitsPolicies !== true;
    const located = caller !== undefined && isUsual ? this.replicasFor(read) : undefined;
    if (caller === undefined || located === undefined) {
      sink.fail(RELAY_TO_MAIN_THREAD);
      return;
    }
    this.sendChanges(caller);
    const writer = channel.send(WorkerRecord.GRANT);
    writeTicket(writer, read.ticket, read.timer);
    for (const replicas of located) writeBlockReplicas(writer, replicas);
    sink.reply(undefined);
  }

  /** Undefined if the call must wait, be forwarded or fail because of one of its blocks. */
  private replicasFor({ clientAddress, query }: WaitingRead): BlockReplicas[] | undefined {
    const located: BlockReplicas[] = [];
    if (query.blocks.length === 0) return located;
    const source = this.deps.replicas.forReader(clientAddress, query.purpose, query.mayWait);
    for (const block of query.blocks) {
      const replicas = source.replicasOf(block, block.dataBlocks);
      if (isFailure(replicas)) return undefined;
      located.push(replicas);
    }
    return located;
  }

  /** Sends the caller and the settings of the queue, unless the worker has them. */
  private sendChanges(caller: Caller): void {
    const { channel, sentCallers } = this;
    const { revision, settings } = this.deps.callQueue;
    if (revision !== this.queueRevision) {
      this.queueRevision = revision;
      channel.send(WorkerRecord.QUEUE_SETTINGS);
      channel.attach(settings);
    }
    const { user, groups, superuser, superuserByRight } = caller;
    if (sentCallers.get(user) === caller) return;
    if (sentCallers.size >= MAX_KNOWN_CALLERS) {
      sentCallers.clear();
      channel.send(WorkerRecord.FORGET_CALLERS);
    }
    sentCallers.set(user, caller);
    channel.send(WorkerRecord.CALLER);
    channel.attach({ user, groups, superuser, superuserByRight } satisfies CallerFacts);
  }

  /** Used by waiting reads. */
  deny(ticket: number, timer: StepTimer): void {
    writeTicket(this.channel.send(WorkerRecord.DENY), ticket, timer);
  }

  private setQueueLength(length: number): void {
    this.deps.callQueue.lengthOnWorkers += length - this.queueLength;
    this.queueLength = length;
  }
}

function writeTicket(writer: ByteWriter, ticket: number, timer: StepTimer): void {
  timer.enter(Step.handler);
  writer.varint64(ticket);
  for (const step of GRANT_STEPS) writer.varint64(Math.ceil(timer.times[step]!));
}

/** A worker's read on its way through the queue and the router, for which it is the context and the sink. */
class WaitingRead implements CallContext, ReplySink<unknown> {
  readonly user: string;
  readonly realUser: string | undefined;
  readonly authMethod: Identity['authMethod'];
  readonly clientAddress: string;
  readonly clientId = NO_CLIENT_ID;
  readonly callId = -1;
  readonly retryCount = 0;
  readonly callerContext = undefined;
  readonly stateId: number;
  readonly receivedMs: number;
  readonly requestBytes: number;
  readonly ticket: number;
  readonly query: LocationQuery;
  readonly timer: StepTimer;
  private readonly link: WorkerLink;

  constructor(
    link: WorkerLink,
    ticket: number,
    identity: Identity,
    stateId: number,
    query: LocationQuery,
    nowMs: number,
    timer: StepTimer,
  ) {
    this.user = identity.user;
    this.realUser = identity.realUser;
    this.authMethod = identity.authMethod;
    this.clientAddress = identity.clientAddress;
    this.stateId = stateId;
    this.receivedMs = nowMs;
    this.requestBytes = query.blocks.length * QUERIED_BLOCK_BYTES;
    this.ticket = ticket;
    this.query = query;
    this.timer = timer;
    this.link = link;
  }

  /** The grant was sent before. */
  reply(): void {}

  /** The relayed call meets the same refusal, if it still applies. */
  fail(_refusal: Failure): void {
    this.link.deny(this.ticket, this.timer);
  }
}
