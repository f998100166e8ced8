// Decides where a call is served: locally, locally after waiting for a state id, or at the leader.

export { type CallQueueSettings, FairCallQueue, throttlesIn } from './call-queue/index.js';
export { adminCalls, callOf, calls, type GatheredMethod, isChange } from './calls.js';
export { ForwardedCalls } from './forwarded-calls.js';
export { HedgedCalls, type Proceed, THIS_NAMENODE } from './hedging/index.js';
export { forwardedCall, forwardProtocol } from './protocol.js';
export { isRepeatable } from './routed-call.js';
export { RoutedService } from './routed-service.js';
export {
  type ForwardCallback,
  type LeaderForwarder,
  Router,
  type RouterDeps,
  type RoutingCounts,
  type RoutingLimits,
} from './router.js';
export { RpcForwarder, type RpcForwarderDeps } from './rpc-forwarder.js';
