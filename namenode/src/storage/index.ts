export {
  checkClusterSecret,
  checkNoSecurityDowngrade,
  clusterSecretPath,
  openClusterSecret,
  readSecurityMode,
  writeSecureClusterMarker,
} from './cluster-secret.js';
export {
  CUTOVER_MARKER,
  checkNotExportedToApache,
  JOURNAL_DIRECTORY_NAME,
  NODE_METADATA_FILES,
  RESTORING_MARKER,
  removeDurably,
} from './directories/files.js';
export {
  lockNameDirectories,
  NameDirectories,
  nameDirectoriesOf,
  openExistingNameDirectories,
  openNameDirectories,
} from './directories/name-directories.js';
export { IntegrityHistoryFile, openIntegrityHistory, writeIntegrityHistory } from './integrity-history-file.js';
export { type DurableStorePosition, JournalTrimmer } from './journal-trimmer.js';
export { localCheckpointIndex, removeLocalCheckpoints } from './local-checkpoint.js';
export { openLocalState } from './local-state.js';
export { RowPrefetchingLog } from './prefetching-log.js';
export { RemoteStoreApplier } from './remote-applier.js';
export { openRemoteState, remoteEngineSettings, requireRemoteStoreDriver } from './remote-state.js';
export { SavedBlockMap } from './saved-block-map.js';
export type { AttachedMember, NamenodeState, NamenodeStateListener, StateReplication } from './state.js';
export { openStateDirectory, removeRemoteStoreMarker, writeRemoteStoreMarker } from './state-directory.js';
export { quarantineDamagedFiles, withVerifiedStore } from './store-check.js';
export { WorkerBackupReader } from './worker-backup-reader.js';
