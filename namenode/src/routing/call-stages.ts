// The order of the stages of a ClientProtocol call, and those stages that are the same on every thread.
import type { Clock } from '@rfs/base/env';
import { type SlowOperationSink, Step } from '@rfs/base/slow-operations';
import type { ServeCall } from '../clients/index.js';
import type { FairCallQueue } from './call-queue/index.js';
import { timeCalls } from './timed-call.js';

/** The stages of a call that has reached its nameservice. */
export const NAMESERVICE_STAGES = [
  'memberRouting',
  'resumption',
  'costAccounting',
  'ownershipCheck',
  'errorRewriting',
  'auditing',
] as const;
/** The stages of a call that has left the queue. */
export const FEDERATION_STAGES = ['sizeCheck', 'nameserviceRouting', ...NAMESERVICE_STAGES] as const;
/** The stages of a call from the RPC port, on the main thread and on a worker. */
export const RPC_STAGES = ['timing', 'fairQueueing', 'hedgeDetection', ...FEDERATION_STAGES] as const;

export type CallStageName = (typeof RPC_STAGES)[number];

/** A stage responds to a call, or passes it to `next`, now or later. It wraps the sink to see the response. */
type CallStage<Deps> = (deps: Deps, next: ServeCall) => ServeCall;

/** A thread's implementation of every stage. */
export type CallStages<Deps> = Readonly<Record<CallStageName, CallStage<Deps>>>;

/** What the common stages need. Each thread has its own queue. */
export interface CommonStageDeps {
  readonly clock: Clock;
  /** If undefined, calls are not timed. */
  readonly slowCalls?: SlowOperationSink | undefined;
  readonly routing: { readonly callQueue: FairCallQueue };
}

/** The stages that the main thread and the workers share. */
export const COMMON_STAGES = { timing, fairQueueing, costAccounting };

/** Links the named stages in front of `end`. They are linked once, so that a call allocates nothing for the chain. */
export function linkStages<Deps>(
  stages: CallStages<Deps>,
  deps: Deps,
  names: readonly CallStageName[],
  end: ServeCall,
): ServeCall {
  return names.reduceRight((next, name) => stages[name](deps, next), end);
}

/** Measures where the time of a call goes, and reports a slow one. */
function timing({ clock, slowCalls }: CommonStageDeps, next: ServeCall): ServeCall {
  return timeCalls(clock, slowCalls, next);
}

/** Delays a call until it is its user's turn. */
function fairQueueing({ routing: { callQueue } }: CommonStageDeps, next: ServeCall): ServeCall {
  const proceed: ServeCall = (method, request, context, sink) => {
    context.timer?.enter(Step.handler);
    next(method, request, context, sink);
  };
  return (method, request, context, sink) => callQueue.admit(method, request, context, sink, proceed);
}

/** Charges the time of the remaining stages to the user, even if the call has waited since it left the queue. */
function costAccounting({ routing: { callQueue } }: CommonStageDeps, next: ServeCall): ServeCall {
  return callQueue.metered(next);
}
