// The state of a mount: the inodes that the kernel knows, open files and open directories.
export { Cursor } from './cursor.js';
export { type Inode, InodeTable, statusOfWritten } from './inodes.js';
export { Listing } from './listing.js';
export { OpenFile } from './open-file.js';
