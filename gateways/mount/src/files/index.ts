// The state of a mount: the inodes that the kernel knows, open files, open directories and the spool.

export type { OpenFileHandle } from './handle.js';
export { AccessBits, type Inode, InodeTable, statusOfFileOpenedForWrite } from './inodes.js';
export { OpenDirectoryListing } from './listing.js';
export { OpenFile } from './open-file.js';
export { ReadCursor } from './read-cursor.js';
export type { OpenFileDeps } from './replacement.js';
export { Spool, type SpoolOptions, UploadFailedError } from './spool.js';
export { removeOrphanedStagedFiles } from './staging.js';
