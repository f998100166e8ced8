export { CURRENT_OS_USER, RestartableDaemon } from './daemon.js';
export { type FsImageShape, writeNameDirectory } from './image.js';
export {
  blockIdOf,
  EC_POLICY_LAYOUT,
  FILE_BYTES,
  FILES_PER_TABLE,
  FSIMAGE_PATH,
  generatedEntryName,
  generationStampOf,
  REPLICAS,
  TABLES_PER_DATABASE,
} from './layout.js';
