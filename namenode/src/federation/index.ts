// Presents several nameservices as one filesystem: routes calls, and runs the procedures that change several
// nameservices.

export { Refreshed } from '../generated/federation.js';
export { Intent, MoveKind, MoveState } from '../generated/mounts.js';
export type { Backups } from './backup/backups.js';
export type { BackupPage, BackupSummary } from './backup/format.js';
export { BackupDecoder, BackupEncoder } from './backup/format.js';
export { visitRows } from './backup/rows.js';
export type { StateReader, StoredState } from './backup/state-reader.js';
export { SnapshotReader } from './backup/state-reader.js';
export { type Gatherer, OwnershipGate, type PathScope } from './calls/index.js';
export type { Coordinator, MoveRequest } from './coordinator/index.js';
export { CONTROLLER, splits } from './coordinator/index.js';
export { type FederationConfig, FederationLayer } from './federation-layer.js';
export {
  type FederationLinks,
  federationProtocol,
  type GroupMethod,
  Leaders,
  memberAt,
  RpcLinks,
} from './links/index.js';
export type { ControlDeps } from './load/calls.js';
export { decayOver, Popularity } from './load/index.js';
export type { CreateController, FederationController } from './load/monitor.js';
export type { NamenodeHost } from './load/reporter.js';
export { REPORT_LIFETIME_MS, Survey } from './load/survey.js';
export { PAGE_ENTRIES, type Participant, type Refresh } from './participant.js';
export type { FederationView, Neighbours } from './view.js';
