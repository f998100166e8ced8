// Hadoop's compression codecs, for reading.
export { ChunkReader } from './chunk-reader.js';
export { bunzip, type Codec, codecOfClass, codecOfName, decompressAll, decompressSnappy, gunzip } from './codecs.js';
