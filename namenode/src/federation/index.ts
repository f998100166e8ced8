// Presents several nameservices as one filesystem: routes calls, and runs the procedures that change several
// nameservices.

export { Refreshed } from '../generated/federation.js';
export { Intent, MoveKind, MoveState } from '../generated/mounts.js';
export type { BackupService } from './backup/backups.js';
export type { BackupPage, BackupSummary } from './backup/format.js';
export { BackupDecoder, BackupEncoder } from './backup/format.js';
export { visitBackupPageRows } from './backup/rows.js';
export type { BackupStateReader, StoredStateMetadata } from './backup/state-reader.js';
export { InThreadBackupReader } from './backup/state-reader.js';
export { NameserviceOwnershipGate, type PathNameserviceScope, type ScatterGatherReader } from './calls/index.js';
export type { FederationCoordinator, SubtreeMoveRequest } from './coordinator/index.js';
export { CONTROLLER_USER_NAME, planHashRangeSplits } from './coordinator/index.js';
export { type FederationConfig, FederationLayer } from './federation-layer.js';
export {
  type FederationLinks,
  FederationRpcLinks,
  type FederationRpcMethod,
  federationProtocol,
  memberFromRpcAddress,
  NameserviceLeaderCache,
} from './links/index.js';
export type { ControllerRpcDeps } from './load/calls.js';
export { exponentialDecayOver, PathLoadTracker } from './load/index.js';
export { LOAD_REPORT_LIFETIME_MS, NamenodeLoadPoller } from './load/load-poller.js';
export type { FederationController, FederationControllerFactory } from './load/monitor.js';
export type { NamenodeProcessControl } from './load/reporter.js';
export { type FederationParticipant, type RefreshAuthSettings, SUBTREE_TRANSFER_PAGE_ENTRIES } from './participant.js';
export type { FederationView, OtherNameserviceStates } from './view.js';
