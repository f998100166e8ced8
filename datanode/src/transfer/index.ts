export { AccessControl, type AccessSettings, type RefusalListener } from './access.js';
export { Admissions } from './admissions.js';
export { countersOf, newCounterCells, type TransferCounters, type TransferLatencies } from './counters.js';

export { Reconstruction, type ReconstructionProgress } from './groups/reconstruction.js';
export { RemoteInternalBlocks } from './groups/remote-internal-blocks.js';
export type {
  Completion,
  ConnectionCalls,
  MainCalls,
  PeerCalls,
  ReplicaCalls,
  WriteCalls,
  WriteGrant,
  WriteRequest,
} from './main-calls.js';
export { blockFromProto, blockToProto, checkStorable, storageTypeToProto } from './peers.js';
export { Pull, type PullProgress } from './pulling/pull.js';
export { PeerLatencies, type SlowPeerLimits } from './receiving/peer-latencies.js';
export { ReplicaWrites } from './receiving/replica-in-pipeline.js';
export { toRead } from './requested-access.js';
export { LocalReads } from './sending/local-reads.js';
export { type CopyCommand, copyReplica } from './sending/replica-copier.js';
export { TransferServer } from './server.js';
export type { TransferService, TransferSettings } from './service.js';
export { type Bandwidths, newTrafficThrottles, type TrafficThrottles, TransferShares } from './shares.js';
export { DomainServer } from './short-circuit/domain-server.js';
export { type ShmSegment, ShortCircuitRegistry } from './short-circuit/registry.js';
export { Connection, type TransferContext } from './wire/connection.js';
export { Connections } from './wire/connections.js';
export { listenOnDomainSocket, openDomainPeer } from './wire/domain-socket.js';
export { LoopbackConnection } from './wire/loopback-connection.js';
export { NodeTransferSocket, nodeNetwork } from './wire/node-sockets.js';
export { SegmentPool } from './wire/segments.js';
export type { TransferNetwork } from './wire/sockets.js';
