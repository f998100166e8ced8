export { checkBackup, copyRowsFromBackup, readBackup } from './backup-file.js';
export {
  checkRemoteStoreOverwrite,
  localStoreCopySource,
  localStoreCopyTarget,
  remoteStoreCopySource,
  remoteStoreCopyTarget,
  type StoreCopyTarget,
  type StoreLogPosition,
} from './copy-sources-and-targets.js';
export { copyAndVerifyStore, LOCAL_STORE_KEYWORD, migrateStore } from './copy-state.js';
export { becomeSoleMember, type NewRaftLogOptions, type SoleMember } from './force-new-cluster.js';
export { openFullyReplayedNamespace, openLocalStoreCopy } from './replayed-namespace.js';
export {
  clearNameDirectories,
  discardRestoredState,
  FILES_REPLACED_BY_RESTORE,
  openRemoteStoreEngine,
  readStoreClusterId,
  storeWithoutJournal,
  withStoppedNamenode,
} from './stopped-node.js';
export { listDiscardableEntries, traceUnappliedEntries } from './unapplied-entries.js';
export { UnpackedBackup } from './unpacked-backup.js';
