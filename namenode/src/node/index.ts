export type { RestoreLossReportLine } from '../admin/index.js';
export type { BackupSummary } from '../federation/index.js';
export { findApacheNameDirectories } from './apache-directories.js';
export type { ServiceConfig } from './config.js';
export { openDataProcess } from './data-process/launcher.js';
export type { NamenodeEnv, OfflineCommandEnv } from './env.js';
export type { FeatureOpenContext, FeatureStartContext, NamenodeFeature, StartedFeature } from './feature.js';
export { startJournalNode } from './journal-node.js';
export { clusterSecretPath, openClusterSecret, writeSecureClusterMarker } from './member/cluster-secret.js';
export { transferLeadership } from './member/group.js';
export { type AssembledMember, assembleMember, type StateReplication } from './member/member.js';
export { checkFeatureSettings, missingFeatureRouteRefusal } from './missing-features.js';
export { type RunningNamenode, startNamenode } from './node.js';
export { nodeConfigOf } from './node-config.js';
export { checkBackup, copyRowsFromBackup, readBackup } from './offline/backup-file.js';
export type { StoreCopyTarget, StoreLogPosition } from './offline/copy-sources-and-targets.js';
export {
  checkRemoteStoreOverwrite,
  localStoreCopySource,
  localStoreCopyTarget,
  remoteStoreCopySource,
  remoteStoreCopyTarget,
} from './offline/copy-sources-and-targets.js';
export { copyAndVerifyStore, LOCAL_STORE_KEYWORD, migrateStore } from './offline/copy-state.js';
export type { NewRaftLogOptions, SoleMember } from './offline/force-new-cluster.js';
export { becomeSoleMember } from './offline/force-new-cluster.js';
export { openFullyReplayedNamespace, openLocalStoreCopy } from './offline/replayed-namespace.js';
export {
  clearNameDirectories,
  FILES_REPLACED_BY_RESTORE,
  openRemoteStoreEngine,
  readStoreClusterId,
  storeWithoutJournal,
  withStoppedNamenode,
} from './offline/stopped-node.js';
export { listDiscardableEntries, traceUnappliedEntries } from './offline/unapplied-entries.js';
export { UnpackedBackup } from './offline/unpacked-backup.js';
export { httpAddress, memberPortAddress, rpcAddress, serviceRpcAddress } from './ports/addresses.js';
export { openAuditFile } from './services/audit.js';
export { Services } from './services/services.js';
export {
  CUTOVER_MARKER,
  checkNotExportedToApache,
  JOURNAL_DIRECTORY_NAME,
  NODE_METADATA_FILES,
  RESTORING_MARKER,
  removeDurably,
} from './storage/directories/files.js';
export {
  lockNameDirectories,
  nameDirectoriesOf,
  openExistingNameDirectories,
  openNameDirectories,
} from './storage/directories/name-directories.js';
export { callbackToPromise } from './storage/journal-trimmer.js';
export { RowPrefetchingLog } from './storage/prefetching-log.js';
export { RemoteStoreApplier } from './storage/remote-applier.js';
export { openStateDirectory, writeRemoteStoreMarker } from './storage/state-directory.js';
