// The FUSE protocol of Linux. This module is independent of HDFS.
export { FuseDevice } from './device.js';
export { ErrnoError } from './errors.js';
export type { FuseFileSystem, FuseRequestOf } from './operations.js';
export {
  hasFatalSignal,
  isThreadInOtherProcess,
  isThreadKilled,
  mountDeviceNumberAt,
  threadHasFileOpen,
} from './processes.js';
export {
  type DirectoryEntry,
  directoryEntryBytes,
  type LookupReply,
  MAX_FUSE_DATA_BYTES,
  type OpenReply,
  type StatAttributes,
} from './replies.js';
export type { FuseLock, FuseRequestHeader } from './requests.js';
export { SerialQueue } from './serial-queue.js';
export { type ErrorMapper, FuseSession, type KernelCache } from './session.js';
export { createInspectionTest, type InspectionTest } from './system-calls.js';
