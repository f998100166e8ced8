export { type FileChecksum, type FileChecksumOptions, fileChecksum } from './file-checksum.js';
export { md5OfChecksums, md5OfStream } from './md5.js';
export { blockChecksumRequest, requestChecksum } from './requests.js';
