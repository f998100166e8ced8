export { writeNameDirectory } from './image.js';
export {
  blockIdOf,
  FILE_BYTES,
  FILES_PER_TABLE,
  IMAGE,
  nameOf,
  REPLICAS,
  stampOf,
  TABLES_PER_DATABASE,
} from './layout.js';
