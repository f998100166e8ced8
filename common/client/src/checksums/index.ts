export { type ChecksumOptions, type FileChecksum, fileChecksum } from './file-checksum.js';
export { md5OfStream } from './md5.js';
