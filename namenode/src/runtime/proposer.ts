import type { Clock } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import { isFailure } from '@rfs/base/failure';
import type { LogIndex } from '@rfs/base/ids';
import { Step } from '@rfs/base/slow-operations';
import { catchStoreCorruption, RowMiss } from '@rfs/base/store';
import type { Span } from '@rfs/base/tracing';
import { type CallContext, hasCallId, type ReplySink } from '@rfs/protocol/service';
import type { ProposalSink } from '../consensus/replicator/index.js';
import {
  type AccessDecision,
  type Caller,
  type CommandKind,
  type CommandMessage,
  type CommandResult,
  checkCommandFieldRanges,
  checkCommandLogVersion,
  INTERNAL_CALLER,
  LogCommandEncoder,
  type Refusal,
  type ReleaseLogVersions,
  type StateMachine,
} from '../namespace/index.js';
import { retryCacheClientIdOf } from './client-ids.js';
import { SteadyWallClock } from './steady-clock.js';

/** The replicated log, which receives the changes. */
export interface ReplicatedLog {
  /** True while this node leads its group and may propose. */
  readonly leading: boolean;
  propose(data: Uint8Array, sink: ProposalSink): void;
  /** The apply loop, with the start time of its newest batch in monotonic ms. */
  readonly loop: { readonly batchSinceMs: number };
}

interface VersionedState extends Pick<StateMachine, 'appliedIndex' | 'cachedReply' | 'misses'> {
  readonly release: ReleaseLogVersions;
  readonly state: { readonly version: number };
  readonly decisions: Pick<StateMachine['decisions'], 'at'>;
}

/** `refusal` is set while the rest of the disk is reserved for superusers and for the namenode's own changes. */
interface DiskState {
  readonly refusal: Failure | undefined;
}

const NO_CALL = -1;
const MAX_RESENDS = 1023;
/**
 * The cap on the attempt number. The retry cache keeps a record for each failed attempt, so all later attempts share
 * one record.
 */
const MAX_RETRIES = 127;

/** A number that grows with each attempt of a call, whether the client or a namenode makes it; undefined for the first. */
function attemptOf({ retryCount, resendCount = 0 }: CallContext): number | undefined {
  if (retryCount <= 0 && resendCount === 0) return undefined;
  if (retryCount >= MAX_RETRIES) return MAX_RETRIES * (MAX_RESENDS + 1);
  return Math.max(0, retryCount) * (MAX_RESENDS + 1) + Math.min(resendCount, MAX_RESENDS);
}

/** The log carries bytes and knows no result types. It gives each sink the result of the entry that was proposed with it. */
function untyped<Result>(sink: ProposalSink<Result>): ProposalSink {
  return sink as ProposalSink;
}

/**
 * Turns calls into commands and proposes them to the log. A command contains everything that cannot be derived from the
 * log.
 */
export class Proposer {
  private readonly encoder = new LogCommandEncoder();
  private readonly log: ReplicatedLog;
  private readonly machine: VersionedState;
  private readonly time: SteadyWallClock;
  private readonly disk: DiskState | undefined;
  private arrivalMs: number | undefined;
  private arrivalTimeMs = 0;

  /** @param machine its state holds the current version of the log */
  constructor(log: ReplicatedLog, machine: VersionedState, clock: Clock, disk?: DiskState) {
    this.disk = disk;
    this.log = log;
    this.machine = machine;
    this.time = new SteadyWallClock(clock);
  }

  get leading(): boolean {
    return this.log.leading;
  }

  /**
   * Proposes a change of a client. Where repeated calls matter, the retry cache recognizes a call by its client id and
   * call id.
   */
  propose<K extends CommandKind>(
    kind: K,
    message: CommandMessage<K>,
    caller: Caller,
    context: CallContext,
    resultSink: ProposalSink<CommandResult<K>>,
  ): void {
    const callSink = untyped(resultSink);
    const remembered = hasCallId(context);
    const attempt = remembered ? attemptOf(context) : undefined;
    const sink = attempt === undefined ? callSink : this.withRetryCache(callSink, kind, context);
    const refusal = this.refusalFor(kind, message) ?? (caller.superuserByRight ? undefined : this.disk?.refusal);
    if (refusal !== undefined) {
      sink.refused(refusal);
      return;
    }
    const header = {
      timeMs: this.timeOf(context),
      user: caller.user,
      groups: caller.groups as string[],
      superuser: caller.superuserByRight,
      clientId: remembered ? retryCacheClientIdOf(context) : undefined,
      callId: remembered ? context.callId : NO_CALL,
      clientMachine: context.clientAddress,
      attempt,
    };
    const { span } = context;
    const { observe } = caller.call;
    const observed = observe === undefined ? sink : this.withDecisions(sink, observe);
    const traced = span === undefined ? observed : new TracedChange(observed, span, this.log);
    context.timer?.enter(Step.journalQuorum);
    this.log.propose(this.encoder.encode(kind, header, message), traced);
  }

  /** Wraps the sink of a retry, so that a leader which accepts no changes still responds to one that was applied. */
  private withRetryCache(sink: ProposalSink, kind: CommandKind, context: CallContext): ProposalSink {
    const { machine } = this;
    const lookUp = () =>
      catchStoreCorruption(() => machine.cachedReply(retryCacheClientIdOf(context), context.callId, kind));
    return {
      applied: (result, index) => sink.applied(result, index),
      refused: (failure) => {
        const reply = this.leading ? machine.misses.orMiss(lookUp) : undefined;
        if (reply === undefined || reply instanceof RowMiss) sink.refused(failure);
        else sink.applied(reply, machine.appliedIndex as LogIndex);
      },
    };
  }

  /** Wraps a sink so that `observe` receives the authorizer's decisions from applying the command. */
  private withDecisions(sink: ProposalSink, observe: (decision: AccessDecision) => void): ProposalSink {
    return {
      applied: (result, index) => {
        for (const decision of this.machine.decisions.at(index)) observe(decision);
        sink.applied(result, index);
      },
      refused: (failure) => sink.refused(failure),
    };
  }

  /** The time for a new change. Calls that arrived together get the same time. */
  private timeOf({ receivedMs }: CallContext): number {
    if (receivedMs === undefined) return this.time.nowMs();
    if (receivedMs !== this.arrivalMs) {
      this.arrivalMs = receivedMs;
      this.arrivalTimeMs = this.time.nowMs();
    }
    return this.arrivalTimeMs;
  }

  /** The refusal for a command that must not be written to the log; undefined if it may be proposed. */
  private refusalFor<K extends CommandKind>(kind: K, message: CommandMessage<K>): Refusal | undefined {
    return (
      checkCommandFieldRanges(kind, message) ??
      checkCommandLogVersion(kind, this.machine.state.version, this.machine.release)
    );
  }

  /** Proposes a change that the filesystem makes by itself: an expired lease, a purge or a block recovery. */
  proposeInternal<K extends CommandKind>(
    kind: K,
    message: CommandMessage<K>,
    sink: ProposalSink<CommandResult<K>>,
  ): void {
    const refusal = this.refusalFor(kind, message);
    if (refusal !== undefined) {
      sink.refused(refusal);
      return;
    }
    const header = {
      timeMs: this.time.nowMs(),
      user: INTERNAL_CALLER.user,
      groups: [],
      superuser: true,
      clientId: undefined,
      callId: NO_CALL,
      clientMachine: '',
      attempt: undefined,
    };
    this.log.propose(this.encoder.encode(kind, header, message), untyped(sink));
  }
}

/** Turns the result of a command into the response for the call that requested it. */
export class CommandReplySink<Result, Response> implements ProposalSink<Result> {
  private readonly sink: ReplySink<Response>;
  private readonly respond: (result: Result) => Response;

  constructor(sink: ReplySink<Response>, respond: (result: Result) => NoInfer<Response>) {
    this.sink = sink;
    this.respond = respond;
  }

  applied(result: Result | Failure, _index: LogIndex): void {
    if (isFailure(result)) this.sink.fail(result);
    else this.sink.reply(this.respond(result));
  }

  refused(failure: Failure): void {
    this.sink.fail(failure);
  }
}

/**
 * A change of a traced call. Its span gets two parts: the time until the change is durable in a majority of the
 * journals, and the time to apply its batch to the store.
 */
class TracedChange implements ProposalSink {
  private readonly sink: ProposalSink;
  private readonly span: Span;
  private readonly log: Pick<ReplicatedLog, 'loop'>;
  private readonly journal: Span;

  constructor(sink: ProposalSink, span: Span, log: Pick<ReplicatedLog, 'loop'>) {
    this.sink = sink;
    this.span = span;
    this.log = log;
    this.journal = span.child('journal quorum');
  }

  applied(result: unknown, index: LogIndex): void {
    const { batchSinceMs } = this.log.loop;
    this.journal.set('rfs.log.index', index).end(undefined, batchSinceMs);
    this.span.child('store', undefined, batchSinceMs).end();
    this.sink.applied(result, index);
  }

  refused(failure: Failure): void {
    this.journal.end(failure.code);
    this.sink.refused(failure);
  }
}
