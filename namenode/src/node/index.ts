export type { LossLine } from '../admin/index.js';
export type { BackupSummary } from '../federation/index.js';
export { directoriesOfApache } from './apache-directories.js';
export { openAuditFile } from './audit.js';
export type { ServiceConfig } from './config.js';
export { defaultStoragePolicy, trashSettings } from './config.js';
export { openDataProcess } from './data-process/launcher.js';
export type { NamenodeEnv, OfflineEnv } from './env.js';
export type { NamenodeFeature, OpenedNamenode, ServingNamenode, StartedFeature } from './feature.js';
export { startJournalNode } from './journal-node.js';
export { checkFeatureSettings, missingRoute } from './missing-features.js';
export { type RunningNamenode, startNamenode } from './node.js';
export { nodeConfigOf } from './node-config.js';
export { checkBackup, copyRows, readBackup } from './offline/backup-file.js';
export { copyState, LOCAL_STORE, migrateStore } from './offline/copy-state.js';
export { openCopy, openFinalState } from './offline/final-state.js';
export type { NewLog, SoleMember } from './offline/forced-cluster.js';
export { becomeSoleMember } from './offline/forced-cluster.js';
export type { Position, Target } from './offline/state-ends.js';
export { checkRemoteTarget, localSource, localTarget, remoteSource, remoteTarget } from './offline/state-ends.js';
export {
  clusterOfStore,
  emptyDirectories,
  openRemote,
  STATE_FILES,
  storeWithoutJournal,
  whileStopped,
} from './offline/stopped-node.js';
export { UnpackedBackup } from './offline/unpacked-backup.js';
export { rpcAddress } from './ports/addresses.js';
export { markSecure, openSecret, secretPath } from './secret.js';
export { Services } from './services.js';
export {
  ADOPTING,
  checkNotExported,
  JOURNAL,
  NODE_FILES,
  RESTORING,
  removeDurably,
} from './storage/directories/files.js';
export {
  lockNameDirectories,
  nameDirectoriesOf,
  openNameDirectories,
  openUsedNameDirectories,
} from './storage/directories/name-directories.js';
export { PrefetchingLog } from './storage/prefetching-log.js';
export { RemoteApplier } from './storage/remote-applier.js';
export { markRemote, openStateDirectory } from './storage/state-directory.js';
export { settled } from './storage/storage.js';
