// Apache's storage of images and edits, and its fencing.
export {
  type ApacheStorage,
  checkMigratable,
  hasRollbackImage,
  locationsOf,
  newestImage,
  openApacheStorage,
} from './directories.js';
export { editsAfter, MissingEdits } from './edit-log.js';
export {
  checkApacheStopped,
  checkJournalAnswers,
  fenceApache,
  fenceIfStale,
  isFenced,
  isJournalFenced,
  unfenceApache,
  unfenceDirectories,
} from './fencing.js';
export type { ApacheEnv } from './journal-node.js';
export { checkMaySave, checkNotHandedBack, saveImage } from './saving.js';
export { type ApacheVersion, readVersion } from './version.js';
