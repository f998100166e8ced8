// Hadoop's compression codecs, for reading.
export { BufferedStreamReader } from './buffered-stream-reader.js';
export {
  bzip2Decompressor,
  type Decompressor,
  decompressAll,
  decompressorForClass,
  decompressorForFileName,
  decompressSnappy,
  gzipDecompressor,
} from './codecs.js';
