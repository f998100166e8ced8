export { type ChecksumOptions, type FileChecksum, fileChecksum } from './file-checksum.js';
export { md5OfChecksums, md5OfStream } from './md5.js';
export { askChecksum, blockChecksumRequest } from './requests.js';
