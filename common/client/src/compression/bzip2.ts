import BZip2 from '@foxglove/wasm-bz2';
import { MalformedBytes } from '@rfs/base/bytes';
import type { BufferedStreamReader } from './buffered-stream-reader.js';

// libbz2 decodes, because the JavaScript decoders lack the randomised blocks that Hadoop still writes. Its package takes
// only whole streams. So each block is cut out and made a stream of its own, as bzip2recover does.

/** A block begins with the digits of pi, and the end of a stream with those of its square root. A CRC follows both. */
const BLOCK_MAGIC = 0x314159265359;
const END_MAGIC = 0x177245385090;
const MAGIC_BITS = 48;
const CRC_BITS = 32;
const HEADER_BYTES = 4;
/** An upper bound for one block: 900,000 incompressible bytes, the tables, and the next magic number. */
const MAX_BLOCK_BYTES = 1_200_000;
/** An upper bound for one block's output: run-length encoding can expand 5 bytes to 259. */
const MAX_OUTPUT_BYTES = 47_000_000;

let library: Promise<BZip2> | undefined;

/** Decompresses bzip2 data. There may be several streams, one after another. Throws MalformedBytes. */
export async function* bunzip2(input: BufferedStreamReader): AsyncGenerator<Uint8Array, void> {
  library ??= BZip2.init();
  const libbz2 = await library;
  while (!(await input.atEnd())) {
    const header = Buffer.from(await input.take(HEADER_BYTES));
    if (!/^BZh[1-9]$/.test(header.toString('latin1'))) throw new MalformedBytes('not in bzip2 format');
    for (let start = 0; ;) {
      const bytes = await input.peek(MAX_BLOCK_BYTES);
      const magic = bitsAt(bytes, start, MAGIC_BITS);
      if (magic === END_MAGIC) {
        await input.take(Math.ceil((start + MAGIC_BITS + CRC_BITS) / 8));
        break;
      }
      if (magic !== BLOCK_MAGIC) throw new MalformedBytes('a bzip2 block starts with wrong bytes');
      const end = nextMagic(bytes, start + MAGIC_BITS);
      try {
        yield libbz2.decompress(streamOf(header, bytes, start, end), MAX_OUTPUT_BYTES, { small: false });
      } catch (error) {
        throw new MalformedBytes(`a bzip2 block is damaged: ${(error as Error).message}`);
      }
      input.drop(end >> 3);
      start = end & 7;
    }
  }
}

/** The position in bits of the first magic from `from` on. Blocks do not begin at whole bytes. */
function nextMagic(bytes: Uint8Array, from: number): number {
  let window = 0;
  for (let at = from; at < 8 * bytes.length; at++) {
    window = (window << 1) | ((bytes[at >> 3]! >> (7 - (at & 7))) & 1);
    if (window !== (BLOCK_MAGIC | 0) && window !== (END_MAGIC | 0)) continue;
    const start = at + 1 - MAGIC_BITS;
    if ([BLOCK_MAGIC, END_MAGIC].includes(bitsAt(bytes, start, MAGIC_BITS))) return start;
  }
  throw new MalformedBytes('a bzip2 block has no end');
}

/** A stream with only the block between these bits. Its CRC is that of the block. */
function streamOf(header: Buffer, bytes: Uint8Array, start: number, end: number): Uint8Array {
  const count = (end - start) >> 3;
  const stream = Buffer.alloc(HEADER_BYTES + count + 11);
  stream.set(header);
  for (let at = 0; at < count; at++) stream[HEADER_BYTES + at] = bitsAt(bytes, start + 8 * at, 8);
  const restBits = (end - start) & 7;
  const rest = BigInt(bitsAt(bytes, end - restBits, restBits));
  const trailer = (rest << 80n) | (BigInt(END_MAGIC) << 32n) | BigInt(bitsAt(bytes, start + MAGIC_BITS, CRC_BITS));
  stream.write((trailer << BigInt(8 - restBits)).toString(16).padStart(22, '0'), HEADER_BYTES + count, 'hex');
  return stream;
}

function bitsAt(bytes: Uint8Array, from: number, count: number): number {
  let value = 0;
  for (let at = from; at < from + count; at++) value = 2 * value + (((bytes[at >> 3] ?? 0) >> (7 - (at & 7))) & 1);
  return value;
}
