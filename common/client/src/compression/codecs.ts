import { Readable, type Transform } from 'node:stream';
import { createGunzip, createInflate } from 'node:zlib';
import { ByteWriter, MalformedBytes } from '@rfs/base/bytes';
import { Decompress as Unzstd } from 'fzstd';
import { uncompress as unlz4 } from 'lz4-napi';
import { uncompress as unsnappy } from 'snappy';
import { BufferedStreamReader } from './buffered-stream-reader.js';
import { bunzip2 } from './bzip2.js';

/** Decompresses a stream of bytes. Throws MalformedBytes if they do not have its format. */
export type Decompressor = (compressed: AsyncIterable<Uint8Array>) => AsyncIterable<Uint8Array>;

/** PERF: each chunk of output costs a round trip to another thread. */
const ZLIB_OPTIONS = { chunkSize: 256 << 10 };

export const gzipDecompressor: Decompressor = (compressed) =>
  throughZlib(compressed, createGunzip(ZLIB_OPTIONS), 'gzip');
const inflate: Decompressor = (compressed) => throughZlib(compressed, createInflate(ZLIB_OPTIONS), 'deflate');
export const bzip2Decompressor: Decompressor = (compressed) => bunzip2(new BufferedStreamReader(compressed));

/** Hadoop's codecs, with the names of their classes and the suffixes of their files. */
const CODECS: readonly {
  readonly classes: readonly string[];
  readonly end: string;
  readonly decompress: Decompressor;
}[] = [
  { classes: ['GzipCodec'], end: '.gz', decompress: gzipDecompressor },
  { classes: ['DefaultCodec', 'DeflateCodec'], end: '.deflate', decompress: inflate },
  { classes: ['BZip2Codec'], end: '.bz2', decompress: bzip2Decompressor },
  { classes: ['SnappyCodec'], end: '.snappy', decompress: (compressed) => inBlocks(compressed, decompressSnappy) },
  { classes: ['Lz4Codec'], end: '.lz4', decompress: (compressed) => inBlocks(compressed, decompressLz4) },
  { classes: ['ZStandardCodec'], end: '.zst', decompress: unzstd },
  { classes: ['PassthroughCodec'], end: '.passthrough', decompress: (bytes) => bytes },
];

/** Input is decoded in small steps, because it can expand by a factor of 30,000. */
const ZSTD_STEP_BYTES = 4096;

const PACKAGE = 'org.apache.hadoop.io.compress.';

/** The codec with the class name from a sequence file or an image. */
export function decompressorForClass(name: string): Decompressor | undefined {
  const simple = name.startsWith(PACKAGE) ? name.slice(PACKAGE.length) : undefined;
  return simple === undefined ? undefined : CODECS.find(({ classes }) => classes.includes(simple))?.decompress;
}

/** The codec for the name of a file (CompressionCodecFactory). */
export function decompressorForFileName(name: string): Decompressor | undefined {
  return CODECS.find(({ end }) => name.toLowerCase().endsWith(end))?.decompress;
}

/** Decompresses bytes that are completely in memory. */
export async function decompressAll(codec: Decompressor, compressed: Uint8Array): Promise<Uint8Array> {
  async function* once(): AsyncGenerator<Uint8Array> {
    yield compressed;
  }
  const decompressed = new ByteWriter(compressed.length * 4);
  for await (const piece of codec(once())) decompressed.bytes(piece);
  return decompressed.written();
}

/** Decompresses one piece in Snappy's raw format. Throws MalformedBytes. */
export function decompressSnappy(compressed: Uint8Array): Promise<Uint8Array> {
  return (unsnappy(compressed, { asBuffer: true }) as Promise<Buffer>).catch(() => notIn('Snappy'));
}

/** The library expects the output size before the data. One byte of LZ4 expands to at most 255 bytes. */
function decompressLz4(compressed: Uint8Array, maxBytes: number): Promise<Uint8Array> {
  const sized = Buffer.alloc(4 + compressed.length);
  sized.writeUInt32LE(Math.min(maxBytes, 255 * compressed.length));
  sized.set(compressed, 4);
  return unlz4(sized).catch(() => notIn('LZ4'));
}

async function* unzstd(compressed: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void> {
  const output: Uint8Array[] = [];
  const decoder = new Unzstd((bytes) => output.push(bytes));
  const decode = (bytes: Uint8Array, isLast: boolean): Uint8Array[] => {
    try {
      decoder.push(bytes, isLast);
    } catch {
      notIn('Zstandard');
    }
    return output.splice(0);
  };
  for await (const piece of compressed) {
    // The decoder keeps its input, so it gets copies.
    for (let at = 0; at < piece.length; at += ZSTD_STEP_BYTES)
      yield* decode(new Uint8Array(piece.subarray(at, at + ZSTD_STEP_BYTES)), false);
  }
  yield* decode(new Uint8Array(0), true);
}

function notIn(format: string): never {
  throw new MalformedBytes(`not in ${format} format`);
}

/** Decompresses blocks of pieces. Each piece starts with its length (BlockCompressorStream). */
async function* inBlocks(
  compressed: AsyncIterable<Uint8Array>,
  decompress: (piece: Uint8Array, maxBytes: number) => Promise<Uint8Array>,
): AsyncGenerator<Uint8Array, void> {
  const input = new BufferedStreamReader(compressed);
  while (!(await input.atEnd())) {
    let left = (await input.reader(4)).uint32();
    while (left > 0) {
      const piece = await decompress(await input.take((await input.reader(4)).uint32()), left);
      if (piece.length === 0 || piece.length > left) throw new MalformedBytes('a compressed block has a wrong length');
      left -= piece.length;
      yield piece;
    }
  }
}

async function* throughZlib(
  compressed: AsyncIterable<Uint8Array>,
  decompressor: Transform,
  format: string,
): AsyncGenerator<Uint8Array, void> {
  async function* copies(): AsyncGenerator<Uint8Array> {
    // The decompressor retains its input, so it gets copies. `Buffer.slice` does not copy.
    for await (const piece of compressed) yield new Uint8Array(piece);
  }
  const source = Readable.from(copies(), { objectMode: false });
  // An error of the source is passed on to the reader of the decompressed data.
  source.on('error', (error) => decompressor.destroy(error));
  try {
    for await (const piece of source.pipe(decompressor)) yield piece as Uint8Array;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code?.startsWith('Z_')) notIn(format);
    throw error;
  } finally {
    source.destroy();
  }
}
