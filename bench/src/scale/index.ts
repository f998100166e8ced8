export { Daemon, USER } from './daemon.js';
export { type ImageShape, writeNameDirectory } from './image.js';
export {
  blockIdOf,
  FILE_BYTES,
  FILES_PER_TABLE,
  GROUP,
  IMAGE,
  nameOf,
  REPLICAS,
  stampOf,
  TABLES_PER_DATABASE,
} from './layout.js';
