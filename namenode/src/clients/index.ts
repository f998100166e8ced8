// ClientProtocol: the handlers of calls about files, one file or directory for each subject.

export { AccessTimes, type SendAccessTimes } from './attributes/access-times.js';
export { AuditLog } from './audit/audit-log.js';
export { formatUgi } from './audit/line.js';
export { onlyRefusals } from './audit/rule.js';
export { type BlockTokenSettings, BlockTokens } from './block-tokens.js';
export { CacheMonitor } from './cache-monitor.js';
export { type Calls, type CallTraits, type Handler, type Route, type StartupCheck, treeFor } from './call.js';
export { Callers } from './callers.js';
export { clientCalls } from './calls.js';
export type { ClientsConfig } from './config.js';
export {
  type ClockOffset,
  datanodeIdMessage,
  datanodeInfoMessage,
  slowDisks,
  slowPeers,
  storageDescription,
  storageReport,
  storageReportMessage,
  volumeFailures,
} from './convert/datanodes.js';
export { type Admitted, bindCalls, Dispatcher, type DispatcherDeps, recorded, startupCheck } from './dispatcher.js';
export { EdekCache, type EdekCacheSettings } from './encryption/edek-cache.js';
export type { KeyProvider } from './encryption/key-provider.js';
export { EventReader } from './events/event-reader.js';
export { EventPages } from './events/pages.js';
export { hidingRealPaths } from './failure-messages.js';
export { callInternally, type InternalClient, internalContext } from './internal-call.js';
export { LeaseManager, NAMENODE_HOLDER } from './leases/lease-manager.js';
export { type LeaseLimits, LeaseTable } from './leases/lease-table.js';
export { OpenFileLimit } from './leases/open-file-limit.js';
export { batchedPages } from './listings/batched-listing.js';
export { ListingCache } from './listings/listing-cache.js';
export type { PolicyGateDeps } from './policy-gate.js';
export { type AuditedOperation, PolicyGate } from './policy-gate.js';
export { checkRemoval, type RemovalDeps } from './removals.js';
export { checkReplicasKnown, checkStorageReports, type RepairDeps } from './repair.js';
export { checkRequestSize } from './request-size.js';
export { SnapshotDiffs } from './snapshots/snapshot-diffs.js';
export { DelegationTokenAuthority, expiryOf, type TokenRegistry } from './tokens/authority.js';
export { TokenSigner } from './tokens/signer.js';
export { BlockIdForecast } from './writes/block-id-forecast.js';
export { markBad } from './writes/blocks.js';
export { DatanodeWaits } from './writes/datanode-waits.js';
export { blockRef, loggedBlock } from './writes/facts.js';
export { ReplicaWaits } from './writes/replica-waits.js';
