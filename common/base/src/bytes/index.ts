export { type Codec, encoded } from './codec.js';
export { LARGEST_LIMIT, longOfNumber, MAX_LONG, numberOfLong } from './longs.js';
export { ByteReader, MalformedBytes } from './reader.js';
export { ReusedBytes } from './reused-bytes.js';
export { compareUtf8 } from './utf8.js';
export { ByteWriter } from './writer.js';
