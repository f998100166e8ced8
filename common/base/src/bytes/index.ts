export { type Codec, encodeToBytes } from './codec.js';
export { longOfNumber, MAX_LONG, MAX_QUOTA, numberOfLong } from './longs.js';
export { ByteReader, HeapLimitExceeded, MalformedBytes } from './reader.js';
export { ScratchBuffer } from './scratch-buffer.js';
export { compareUtf8 } from './utf8.js';
export { ByteWriter } from './writer.js';
