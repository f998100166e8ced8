// The state of a mount: the inodes that the kernel knows, open files, open directories and the spool.
export { Cursor } from './cursor.js';
export type { Handle } from './handle.js';
export { Access, type Inode, InodeTable, statusOfWritten } from './inodes.js';
export { Listing } from './listing.js';
export { OpenFile } from './open-file.js';
export type { FileDeps } from './replacement.js';
export { Spool, type SpoolOptions, UnpublishedError } from './spool.js';
export { removeLastStaged } from './staging.js';
