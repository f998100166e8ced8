export { type AccessRefusalListener, BlockAccessControl, type BlockAccessSettings } from './access.js';
export { AdmittedConnections } from './admitted-connections.js';
export { BlockGroupReconstructor, type ReconstructionProgress } from './block-groups/reconstruction.js';
export { RemoteBlockReaders } from './block-groups/remote-internal-blocks.js';
export {
  newSharedCounterMemory,
  type TransferCounters,
  type TransferLatencies,
  transferCountersForThread,
} from './counters.js';
export { type BandwidthLimits, FairShareScheduler, newTrafficThrottles, type TrafficThrottles } from './fair-share.js';
export type {
  MainThreadCalls,
  MainThreadConnectionCalls,
  MainThreadPeerCalls,
  MainThreadReplicaCalls,
  MainThreadWriteCalls,
  OpenForWriteRequest,
  OpenForWriteResult,
} from './main-thread-calls.js';
export { blockFromProto, blockToProto, checkBlockIdAndStamps, storageTypeToProto } from './proto-conversions.js';
export { PeerLatencies, slowPeerLimits } from './receiving/peer-latencies.js';
export { ActiveReplicaWrites } from './receiving/replica-in-pipeline.js';
export { SilentSuccessorMonitor } from './receiving/silent-successors.js';
export { ReplicaPull, type ReplicaPullProgress } from './replica-pull/pull.js';
export { requiredAccessForRead } from './requested-access.js';
export { InProcessReads } from './sending/in-process-reads.js';
export { copyReplicaToDatanodes, type ReplicaCopyCommand } from './sending/replica-copier.js';
export { TransferServer } from './server.js';
export { type DataTransferDeps, type TransferSettings, transferSettings } from './service.js';
export { listenOnDomainSocket, openDomainSocketPeer } from './short-circuit/domain-socket.js';
export { DomainSocketServer } from './short-circuit/domain-socket-server.js';
export { type ShmSegment, ShortCircuitRegistry } from './short-circuit/registry.js';
