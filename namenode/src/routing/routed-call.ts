import type { Failure } from '@rfs/base/failure';
import type { LogIndex } from '@rfs/base/ids';
import { failure } from '@rfs/protocol/exceptions';
import { type CallContext, type ClientMethod, hasCallId, type ReplySink } from '@rfs/protocol/service';
import type { CallRouteKind, ServeCall } from '../clients/index.js';
import type { LinearizableReadSink } from '../consensus/replicator/index.js';
import { callTraitsOf, isMutatingRoute, needsLeader } from './calls.js';

const WITHDRAWN = failure('StandbyException', 'The namespace of this namenode is damaged or disputed; use another one');

/** The stages of a call in a group of several members. */
export const CallRoutingStage = {
  /** Only the router has the call. */
  ARRIVED: 0,
  /** The call waits until this member has applied the client's state id. */
  BEHIND: 1,
  /** The call waits for a read index, and until that index is applied. */
  READ_INDEX: 2,
  /** A handler of this node is working on the call. */
  SERVING: 3,
  /** The call was forwarded to the leader. */
  FORWARDED: 4,
  /** The call waits for a leader that can be reached. */
  HELD: 5,
  DONE: 6,
  /** Like `SERVING`, for a read that needed no routing. If its handler refuses it, the client finds another namenode. */
  SERVING_AT_ONCE: 7,
} as const;
export type CallRoutingStage = (typeof CallRoutingStage)[keyof typeof CallRoutingStage];

/** Decides what happens next when a call could not be served. */
export interface CallRerouter {
  /** See `RaftGroup.isWithdrawn`. */
  readonly isWithdrawn: boolean;
  /** The read index is known and applied. */
  readable(call: RoutedCall): void;
  /** Called when the group cannot provide a read index. */
  unreadable(call: RoutedCall): void;
  /**
   * This node's handler refused the call, because the node does not lead, no longer leads, has no locations, is not
   * ready, or has withdrawn.
   */
  rejected(call: RoutedCall, refusal: Failure): void;
}

/**
 * A call on its way to the namenode that can serve it, with everything that is needed to send it again. It gets exactly
 * one response.
 */
export class RoutedCall implements ReplySink<unknown>, LinearizableReadSink {
  readonly method: ClientMethod;
  readonly request: unknown;
  context: CallContext;
  readonly route: CallRouteKind;
  /**
   * True if another namenode has forwarded the call. The call is returned to the sender if this namenode cannot serve
   * it.
   */
  readonly forwarded: boolean;
  /** Serves the call from this node's own state. */
  readonly serve: ServeCall;
  stage: CallRoutingStage = CallRoutingStage.ARRIVED;
  /** When the call stops waiting for this member to catch up, in monotonic ms. */
  catchUpDeadlineMs = 0;
  /** Why this node cannot serve the call yet, although it leads. */
  notReadyReason: Failure | undefined = undefined;
  /** When the call stops waiting for a leader; 0 if it has not started to wait. */
  heldUntilMs = 0;
  private readonly sink: ReplySink<unknown>;
  private readonly rerouting: CallRerouter;

  constructor(
    method: ClientMethod,
    request: unknown,
    context: CallContext,
    route: CallRouteKind,
    serve: ServeCall,
    sink: ReplySink<unknown>,
    rerouting: CallRerouter,
  ) {
    this.method = method;
    this.request = request;
    this.context = context;
    this.route = route;
    this.forwarded = context.receivingNamenode !== undefined;
    this.serve = serve;
    this.sink = sink;
    this.rerouting = rerouting;
  }

  /**
   * True if the call may be retried even when its outcome is unknown. The replicated retry cache detects duplicates.
   */
  get repeatable(): boolean {
    return isCallSafeToResend(this.method, this.context);
  }

  /**
   * Records that the leader has not responded. It may still receive the call, so the next attempt is marked as a
   * resend.
   */
  unanswered(): void {
    this.context = { ...this.context, resendCount: (this.context.resendCount ?? 0) + 1 };
  }

  get reads(): boolean {
    return !needsLeader(this.route);
  }

  reply(response: unknown, stateId?: number): void {
    if (this.isResultUnusable) {
      this.rerouting.rejected(this, WITHDRAWN);
      return;
    }
    this.stage = CallRoutingStage.DONE;
    this.sink.reply(response, stateId);
  }

  /**
   * A handler has refused the call. The client gets the refusal, unless another namenode can serve the call, or this
   * node can do so soon.
   */
  fail(refusal: Failure): void {
    if (this.stage === CallRoutingStage.SERVING && isTransient(refusal)) this.rerouting.rejected(this, refusal);
    else if (this.isResultUnusable) this.rerouting.rejected(this, WITHDRAWN);
    else this.refuse(refusal);
  }

  /** Sends the final refusal. `stateId` is the state that it was read from if another namenode has served the call. */
  refuse(refusal: Failure, stateId?: number): void {
    this.stage = CallRoutingStage.DONE;
    this.sink.fail(refusal, stateId);
  }

  readable(_index: LogIndex): void {
    this.rerouting.readable(this);
  }

  refused(_refusal: Failure): void {
    this.rerouting.unreadable(this);
  }

  /**
   * True if this member has withdrawn while it served a read. A read can wait for long after it was routed: for its
   * client, its user's turn, a group lookup, a remote store or a time slice. So the check is made with its result.
   */
  private get isResultUnusable(): boolean {
    const isServedHere = this.stage === CallRoutingStage.SERVING || this.stage === CallRoutingStage.SERVING_AT_ONCE;
    return isServedHere && !isMutatingRoute(this.route) && this.rerouting.isWithdrawn;
  }
}

/** See `RoutedCall.repeatable`. */
export function isCallSafeToResend(method: ClientMethod, context: CallContext): boolean {
  return hasCallId(context) || callTraitsOf(method).route !== 'AT_MOST_ONCE';
}

/** The refusals of a node that does not lead, that has no locations, or that is not ready. */
function isTransient({ code }: Failure): boolean {
  return code === 'StandbyException' || code === 'ObserverRetryOnActiveException' || code === 'RetriableException';
}
