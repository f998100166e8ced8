// Decides where a call is served: locally, locally after waiting for a state id, or at the leader.

export {
  type CallQueueSettings,
  type CallQueueUsage,
  FairCallQueue,
  MAX_WINDOW_MS,
  readUserRateLimits,
} from './call-queue/index.js';
export {
  type CallStageName,
  type CallStages,
  COMMON_STAGES,
  type CommonStageDeps,
  FEDERATION_STAGES,
  linkStages,
  NAMESERVICE_STAGES,
  RPC_STAGES,
} from './call-stages.js';
export {
  adminCalls,
  allCallDeclarations,
  callTraitsOf,
  isMutatingRoute,
  needsLeader,
  type ScatterGatherMethod,
} from './calls.js';
export { forwardedCallMessage, forwardProtocol } from './forward-protocol.js';
export { ForwardedCallHandler } from './forwarded-calls.js';
export { HedgedCallDeduplicator, receivingNamenodeId } from './hedging/index.js';
export { isCallSafeToResend } from './routed-call.js';
export {
  CallRouter,
  type ForwardCallback,
  type LeaderForwarder,
  type RoutingCounts,
  type RoutingLimits,
  routingLimits,
} from './router.js';
export { RpcForwarder, type RpcForwarderDeps } from './rpc-forwarder.js';
