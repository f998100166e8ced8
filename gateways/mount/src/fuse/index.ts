// The FUSE protocol of Linux. This module is independent of HDFS.
export { FuseDevice } from './device.js';
export { ErrnoError } from './errors.js';
export type { FileSystem, RequestOf } from './operations.js';
export { deviceAt, hasDescriptor, runsInOtherProcess } from './processes.js';
export { type Attributes, type DirectoryEntry, directoryEntryBytes, type Entry, type Opened } from './replies.js';
export { Serial } from './serial.js';
export { type ErrorMapper, type KernelCache, Session } from './session.js';
