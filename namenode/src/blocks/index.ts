export { BlockManager } from './block-manager.js';
export type { EarlyChanges } from './block-map-updater.js';
export { CachePlan, lockedBytesOf } from './cache-plan.js';
export { type BlockManagerConfig, DEFAULT_BLOCK_MANAGER_CONFIG } from './config.js';
export type { PolicyOf } from './context.js';
export type { DatanodeCommand, RecoveryItem } from './datanodes/commands.js';
export type {
  Datanode,
  InternalBlockLocation,
  ReconstructionItem,
  Storage,
  TransferItem,
} from './datanodes/datanode.js';
export { DEFAULT_RACK, isNamed } from './datanodes/datanode.js';
export type { SlowReport } from './datanodes/slow-peer-tracker.js';
export type { ReaderLocation } from './datanodes/topology.js';
export type { DigestDispute } from './digests.js';
export type { FederationFacts } from './federation/federation-facts.js';
export type { OrphanCandidate } from './federation/orphans.js';
export { type PlacementOutcome, type PlacementRequest, simulatePlacement } from './placement/index.js';
export type { BlockListing, ListedBlock } from './queries/block-listing.js';
export type { BlockInspection, InspectedReplica } from './queries/inspection.js';
export { REPLICA_STATES, type ReplicaLocations, type Volume } from './queries/location-scan.js';
export type { StorageState } from './queries/loss-evidence.js';
export type { MetaSaveBlock } from './queries/metasave-scan.js';
export { replicatedStats } from './queries/stats.js';
export type { ExpectedLocations } from './redundancy/expected-locations.js';
export type { Fingerprint } from './types.js';
export * from './types.js';
