import { type Config, namenodeOptions as options } from '@rfs/base/config';
import { type Clock, PeriodicTask, type Timer } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import { Step } from '@rfs/base/slow-operations';
import { failure, type HdfsFailure } from '@rfs/protocol/exceptions';
import {
  type CallContext,
  type ClientMethod,
  EncodedResponse,
  NO_STATE_ID,
  type ReplySink,
} from '@rfs/protocol/service';
import type { CallRouteKind, ServeCall } from '../clients/index.js';
import type { RaftGroup, RaftMemberInfo } from '../consensus/replicator/index.js';
import { callTraitsOf, needsLeader } from './calls.js';
import { ReadCatchUpQueue } from './catch-up-queue.js';
import { NOT_A_MEMBER_CODE } from './forward-protocol.js';
import { LaggingFollowerRedirector } from './lagging-follower-redirector.js';
import { type CallRerouter, CallRoutingStage, RoutedCall } from './routed-call.js';

const NO_LEADER_HINT = 'no leader has served the call. If this continues, run "rfs doctor"';

/** Receives the leader's response as encoded bytes with the state id that it was read from, or a refusal. */
export type ForwardCallback = (response: Uint8Array | HdfsFailure, stateId: number) => void;

/** The connection to the leader. */
export interface LeaderForwarder {
  /**
   * Lets the leader handle the call. ConnectException means that the call was not sent. EOFException or
   * SocketTimeoutException means that it is unknown whether the call was done.
   */
  forward(leader: RaftMemberInfo, call: RoutedCall, done: ForwardCallback): void;
  /** Sets the current leader; undefined if none is known. Calls in flight to other namenodes fail with EOFException. */
  setLeader(leader: RaftMemberInfo | undefined): void;
  /** The number of calls that wait for the leader's response. */
  readonly inFlight: number;
  close(): void;
}

export type RoutingLimits = Readonly<ReturnType<typeof routingLimits>>;

/** Reads the limits of the router, and adds the constants that tests vary. */
export function routingLimits(config: Config) {
  return {
    /** How long a read waits for this member to catch up before it is forwarded to the leader. */
    observerWaitMs: 100,
    heldCallMs: config.get(options.heldCallMs),
    slowFollowerMs: config.get(options.slowFollowerMs),
    /**
     * The maximum number of calls that may wait for a leader or for its response; their requests use at most a few
     * hundred MB. Additional calls are refused. One user may have at most half of this number in flight to the leader.
     */
    maxWaiting: 50_000,
  };
}

/** The routing statistics since startup. */
export interface RoutingCounts {
  /** Reads and changes that this node served itself. */
  readsServed: number;
  changesServed: number;
  /** Reads and changes that were forwarded to the leader. */
  readsForwarded: number;
  changesForwarded: number;
  /** Calls that had to wait for a leader. */
  held: number;
  /** Reads that waited until this member had applied the client's state id. */
  readsBehind: number;
  /** Reads for which the newest index was requested. */
  readIndexes: number;
  /** Calls that were refused because no leader could be reached. */
  withoutLeader: number;
  /** Clients that were redirected because this follower is slow. */
  redirected: number;
}

export interface CallRouterDeps {
  readonly group: RaftGroup;
  readonly forwarder: LeaderForwarder;
  readonly clock: Clock;
  /** What this node has applied. */
  readonly state: { readonly appliedIndex: number };
  /**
   * True while this node cannot serve calls for a reason that is temporary: startup safe mode, or it is transferring
   * leadership because its disk is full.
   */
  readonly notReady: () => boolean;
  readonly limits: RoutingLimits;
}

/** How often held calls are tried again when nothing else wakes them. */
const HELD_PERIOD_MS = 25;
/** The retry delay after a node has failed to get a read index. */
const FRESHNESS_RETRY_MS = 100;
const REDIRECTION = failure(
  'StandbyException',
  'This namenode has a slow connection to the active namenode. Use another namenode, or repeat the call to be served here',
  'SLOW_FOLLOWER',
);
const NOT_HERE = failure('StandbyException', 'This namenode cannot serve the read from its own state now');

/** See `CallRouter.admitWorkerRead`. */
class WorkerRead extends RoutedCall {}

/**
 * Every namenode accepts every call. The call is served locally if this node may serve it. Otherwise it is forwarded to
 * the leader, or held while there is none. Calls that a deposed leader has refused are routed the same way, if they can
 * be repeated safely: the retry cache, which is part of the replicated state, recognizes calls that must be done at
 * most once.
 */
export class CallRouter implements CallRerouter {
  readonly counts: RoutingCounts = {
    readsServed: 0,
    changesServed: 0,
    readsForwarded: 0,
    changesForwarded: 0,
    held: 0,
    readsBehind: 0,
    readIndexes: 0,
    withoutLeader: 0,
    redirected: 0,
  };
  /** This node is the only member of the group and leads it. */
  private isSoleLeader = false;
  private readonly deps: CallRouterDeps;
  private readonly group: RaftGroup;
  private readonly catchUpQueue: ReadCatchUpQueue;
  private readonly slowFollower: LaggingFollowerRedirector;
  /**
   * True if this node's state may be older than its clients expect, because it has just started or was the leader and
   * does not yet know that it was deposed. Until it has caught up once, having applied a client's state id is not
   * enough to serve that client.
   */
  private mayBeStale = true;
  private wasLeader = false;
  private freshnessEpoch = 0;
  private freshnessTimer: Timer | null = null;
  private held = new Set<RoutedCall>();
  /** The number of calls that wait for the leader's response, by user. */
  private readonly forwardedBy = new Map<string, number>();
  private readonly heldRetries: PeriodicTask;
  private readonly unwatch: () => void;
  private closed = false;

  constructor(deps: CallRouterDeps) {
    this.deps = deps;
    this.group = deps.group;
    this.catchUpQueue = new ReadCatchUpQueue(deps.clock, deps.limits.observerWaitMs, (call) =>
      this.catchUpTimedOut(call),
    );
    this.slowFollower = new LaggingFollowerRedirector(deps.group, deps.clock, deps.limits.slowFollowerMs);
    this.heldRetries = new PeriodicTask(deps.clock, HELD_PERIOD_MS, () => {
      this.retryHeld();
      if (this.held.size === 0) this.heldRetries.stop();
    });
    this.unwatch = this.group.watch(() => this.groupChanged());
    this.groupChanged();
  }

  /** The number of calls that wait on this namenode for a leader, or for this member to catch up. */
  get waitingCount(): number {
    return this.held.size + this.catchUpQueue.count;
  }

  /** The state id of a response that is read from this node's state now. */
  get stateId(): number {
    return this.deps.state.appliedIndex;
  }

  /** @inheritdoc CallRerouter */
  get isWithdrawn(): boolean {
    return this.group.isWithdrawn;
  }

  /** True for a client's call to the only member of a group, which needs no routing. */
  servesDirectly(context: CallContext): boolean {
    return this.isSoleLeader && context.receivingNamenode === undefined;
  }

  /** Accepts a call. It goes to `serve` once this node may serve it from its own state. */
  admit(
    method: ClientMethod,
    request: unknown,
    context: CallContext,
    sink: ReplySink<unknown>,
    serve: ServeCall,
  ): void {
    const { group, counts } = this;
    const { route } = callTraitsOf(method);
    if (this.servesDirectly(context)) {
      if (needsLeader(route)) counts.changesServed++;
      else counts.readsServed++;
      serve(method, request, context, sink);
      return;
    }
    const forwarded = context.receivingNamenode !== undefined;
    if (!group.leading && !forwarded && route !== 'ANYWHERE' && this.slowFollower.redirects(context)) {
      counts.redirected++;
      sink.fail(REDIRECTION);
      return;
    }
    if (route === 'ANYWHERE') {
      counts.readsServed++;
      serve(method, request, context, sink);
      return;
    }
    const call = new RoutedCall(method, request, context, route, serve, sink, this);
    if (call.reads && this.isNewEnough(route, context)) {
      counts.readsServed++;
      call.stage = CallRoutingStage.SERVING_AT_ONCE;
      serve(method, request, context, call);
    } else this.route(call, context.receivedMs);
  }

  /**
   * Like `admit`, for a coordinated read whose request is on a worker thread. It is neither forwarded nor held: `sink`
   * gets a failure instead, and the worker then relays the call.
   */
  admitWorkerRead(method: ClientMethod, context: CallContext, sink: ReplySink<unknown>, serve: ServeCall): void {
    if (!this.group.leading && this.slowFollower.isLagging()) sink.fail(NOT_HERE);
    else if (this.isSoleLeader || this.isNewEnough('COORDINATED', context)) {
      this.counts.readsServed++;
      serve(method, undefined, context, sink);
    } else this.route(new WorkerRead(method, undefined, context, 'COORDINATED', serve, sink, this));
  }

  /** Called after log entries were applied. */
  applied(): void {
    this.catchUpQueue.applied(this.deps.state.appliedIndex, this.serveRouted);
  }

  /** Refuses all waiting calls. */
  close(): void {
    this.closed = true;
    this.unwatch();
    this.heldRetries.stop();
    this.freshnessTimer?.cancel();
    this.deps.forwarder.close();
    this.catchUpQueue.close();
    const held = this.held;
    this.held = new Set();
    for (const call of held) this.failOver(call);
  }

  /** @inheritdoc CallRerouter */
  readable(call: RoutedCall): void {
    if (
      call.stage !== CallRoutingStage.READ_INDEX &&
      call.stage !== CallRoutingStage.BEHIND &&
      call.stage !== CallRoutingStage.HELD
    )
      return;
    if (this.isForLeader(call) && !this.group.leading) return;
    this.held.delete(call);
    this.serveRouted(call);
  }

  /** @inheritdoc CallRerouter */
  unreadable(call: RoutedCall): void {
    if (call.stage === CallRoutingStage.READ_INDEX) this.toLeader(call);
  }

  /** @inheritdoc CallRerouter */
  rejected(call: RoutedCall, refusal: Failure): void {
    if (refusal.code === 'RetriableException') this.holdUntilReady(call, refusal);
    else if (this.closed || !call.repeatable) call.refuse(refusal);
    else this.toLeader(call);
  }

  /**
   * Holds a call while the leader is not ready: after startup it waits for block reports, and with a full disk it
   * transfers leadership. The call is held instead of refused, because some clients (hdfs-native) never retry.
   */
  private holdUntilReady(call: RoutedCall, refusal: Failure): void {
    if (!this.deps.notReady()) {
      call.refuse(refusal);
      return;
    }
    call.notReadyReason = refusal;
    this.hold(call);
  }

  /** @param nowMs time on the monotonic clock; see {@link RaftGroup.leased} */
  private route(call: RoutedCall, nowMs?: number): void {
    const { group } = this;
    const leads = group.leading;
    if (leads && (call.reads ? group.current : group.leased(nowMs))) this.serveRouted(call);
    else if (leads || (!this.isForLeader(call) && !this.hasStateId(call))) this.requestReadIndex(call);
    else if (this.isForLeader(call)) this.toLeader(call);
    else if (this.hasApplied(call.context.stateId)) this.serveRouted(call);
    else this.waitToApply(call);
  }

  /** True if a read may be served from the present state without a wait. */
  private isNewEnough(route: CallRouteKind, { receivingNamenode, stateId }: CallContext): boolean {
    if (this.group.leading) return this.group.current;
    return !this.mayBeStale && receivingNamenode === undefined && route === 'COORDINATED' && this.hasApplied(stateId);
  }

  /** True if the client has sent a state id, and comparing it with the applied index suffices for a consistent read. */
  private hasStateId(call: RoutedCall): boolean {
    return !this.mayBeStale && call.route !== 'NEWEST' && call.context.stateId !== NO_STATE_ID;
  }

  private hasApplied(stateId: number): boolean {
    return stateId !== NO_STATE_ID && stateId <= this.deps.state.appliedIndex;
  }

  /** A read that was forwarded stays with the leader, because another namenode could not serve it. */
  private isForLeader(call: RoutedCall): boolean {
    return !call.reads || call.forwarded;
  }

  private readonly serveRouted = (call: RoutedCall): void => {
    if (call.reads) this.counts.readsServed++;
    else this.counts.changesServed++;
    call.stage = CallRoutingStage.SERVING;
    call.context.timer?.enter(Step.handler);
    call.serve(call.method, call.request, call.context, call);
  };

  private requestReadIndex(call: RoutedCall): void {
    this.counts.readIndexes++;
    call.stage = CallRoutingStage.READ_INDEX;
    call.context.timer?.enter(Step.readIndex);
    this.catchUpQueue.add(call);
    this.group.readIndex(call);
  }

  private waitToApply(call: RoutedCall): void {
    if (this.catchUpQueue.count >= this.deps.limits.maxWaiting) {
      this.toLeader(call);
      return;
    }
    this.counts.readsBehind++;
    call.stage = CallRoutingStage.BEHIND;
    call.context.timer?.enter(Step.readIndex);
    this.catchUpQueue.add(call);
  }

  /**
   * A leader keeps retrying, because no other member has a newer state. Other members forward the call to the leader.
   */
  private catchUpTimedOut(call: RoutedCall): void {
    const { leader, self } = this.group;
    if (leader !== undefined && leader.id !== self) this.toLeader(call);
    else this.hold(call);
  }

  private toLeader(call: RoutedCall): void {
    const { leader, self } = this.group;
    if (leader === undefined || leader.id === self) this.hold(call);
    else if (call.forwarded) this.failOver(call);
    else if (call instanceof WorkerRead) call.refuse(NOT_HERE);
    else this.forward(call, leader);
  }

  private forward(call: RoutedCall, leader: RaftMemberInfo): void {
    const { forwarder, limits } = this.deps;
    const { user } = call.context;
    const own = this.forwardedBy.get(user) ?? 0;
    if (forwarder.inFlight >= limits.maxWaiting || own >= limits.maxWaiting / 2) {
      call.refuse(failure('RetriableException', 'Too many calls forwarded to the active namenode are in progress'));
      return;
    }
    call.stage = CallRoutingStage.FORWARDED;
    call.context.timer?.enter(Step.leader);
    this.forwardedBy.set(user, own + 1);
    forwarder.forward(leader, call, (response, stateId) => {
      const left = (this.forwardedBy.get(user) as number) - 1;
      if (left === 0) this.forwardedBy.delete(user);
      else this.forwardedBy.set(user, left);
      this.onResponse(call, response, stateId);
    });
  }

  private onResponse(call: RoutedCall, response: Uint8Array | HdfsFailure, stateId: number): void {
    if (response instanceof Uint8Array) {
      if (call.reads) this.counts.readsForwarded++;
      else this.counts.changesForwarded++;
      call.reply(new EncodedResponse(response), stateId);
      return;
    }
    switch (response.code) {
      case 'ConnectException':
      case 'StandbyException':
        this.hold(call);
        return;
      case 'EOFException':
      case 'SocketTimeoutException':
        call.unanswered();
        if (call.repeatable) this.hold(call);
        else this.failOver(call);
        return;
      case NOT_A_MEMBER_CODE:
        this.failOver(call);
        return;
      default:
        // The refusal may depend on changes of other clients. With its state id, the client's next read sees them too.
        call.refuse(response, stateId === NO_STATE_ID ? undefined : stateId);
    }
  }

  private hold(call: RoutedCall): void {
    if (call instanceof WorkerRead) {
      call.refuse(NOT_HERE);
      return;
    }
    const { clock, limits } = this.deps;
    const nowMs = clock.monotonicMs();
    if (call.heldUntilMs === 0) {
      call.heldUntilMs = nowMs + limits.heldCallMs;
      this.counts.held++;
    }
    if (this.closed || nowMs >= call.heldUntilMs || this.held.size >= limits.maxWaiting) {
      this.failOver(call);
      return;
    }
    call.stage = CallRoutingStage.HELD;
    call.context.timer?.enter(Step.leader);
    this.held.add(call);
    this.heldRetries.start();
  }

  private groupChanged(): void {
    const { group } = this;
    const { leader, members } = group;
    this.isSoleLeader = group.leading && members.length <= 1;
    if (group.leading !== this.wasLeader) {
      this.wasLeader = group.leading;
      this.mayBeStale = !group.leading;
      this.freshnessEpoch++;
    }
    if (this.mayBeStale && leader !== undefined) this.confirmFreshness();
    this.deps.forwarder.setLeader(leader);
    this.retryHeld();
  }

  private confirmFreshness(): void {
    this.freshnessTimer?.cancel();
    this.freshnessTimer = null;
    const epoch = ++this.freshnessEpoch;
    this.group.readIndex({
      readable: () => {
        if (epoch === this.freshnessEpoch) this.mayBeStale = false;
      },
      refused: () => {
        if (epoch !== this.freshnessEpoch || this.closed) return;
        this.freshnessTimer = this.deps.clock.setTimer(FRESHNESS_RETRY_MS, () => this.confirmFreshness());
      },
    });
  }

  /** Sends held calls to where they can be served now, and refuses those that have waited too long. */
  private retryHeld(): void {
    if (this.held.size === 0) return;
    const { group } = this;
    const { leader } = group;
    const calls = this.held;
    this.held = new Set();
    const nowMs = this.deps.clock.monotonicMs();
    const reachable = group.leading || (leader !== undefined && leader.id !== group.self);
    for (const call of calls) {
      if (nowMs >= call.heldUntilMs) this.failOver(call);
      else if (group.leading && call.notReadyReason !== undefined && this.deps.notReady()) this.held.add(call);
      else if (reachable && !group.leading) this.toLeader(call);
      else if (reachable) this.route(call);
      else this.held.add(call);
    }
  }

  /**
   * Refuses the call as a last resort. Then the client looks for the leader itself (ObserverReadProxyProvider, or any
   * failover proxy).
   */
  private failOver(call: RoutedCall): void {
    this.counts.withoutLeader++;
    if (call.notReadyReason !== undefined && this.group.leading) {
      call.refuse(call.notReadyReason);
      return;
    }
    const observes = !this.group.leading && !call.forwarded && call.context.stateId !== NO_STATE_ID;
    const what = call.reads ? 'READ' : 'WRITE';
    call.refuse(
      observes
        ? failure('ObserverRetryOnActiveException', 'No active namenode could be reached from this observer')
        : failure(
            'StandbyException',
            `Operation category ${what} is not supported in state standby: ${NO_LEADER_HINT}`,
          ),
    );
  }
}
