// Apache's storage of images and edits, and its fencing.
export {
  type ApacheStorage,
  apacheStorageLocationsOf,
  checkMigratable,
  hasRollbackImage,
  newestImage,
  openApacheStorage,
} from './directories.js';
export { editsAfter, MissingEditsError } from './edit-log.js';
export {
  checkApacheStopped,
  checkJournalNodesRespond,
  checkRfsStopped,
  fenceApache,
  fenceIfStale,
  isFenced,
  isJournalFenced,
  unfenceApache,
} from './fencing.js';
export type { ApacheEnv } from './journal-node.js';
export { checkMaySaveImage, checkNotAlreadyExported, saveImage } from './save-image.js';
export { type ApacheVersionFile, readVersionFile } from './version-file.js';
export { checkSpaceForImage, checkWritable } from './writable.js';
