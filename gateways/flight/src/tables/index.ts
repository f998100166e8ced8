export {
  checkFileUnchanged,
  type DataFileFormat,
  detectFileFormat,
  type FileVersion,
  formatFromExtension,
  isHiddenFileName,
  listDataFiles,
  listTableFiles,
  type ReadableDataFile,
  type TableFile,
  type UserDfsClient,
} from './files.js';
export { fitsPartitionType, PARTITION_TYPES, type PartitionValue } from './partitions.js';
