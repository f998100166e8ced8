import { ByteReader, MalformedBytes } from '@rfs/base/bytes';
import {
  type BufferedStreamReader,
  type Decompressor,
  decompressAll,
  decompressorForClass,
} from '@rfs/client/compression';
import { findWritableDecoder, readVint, type WritableDecoder } from './writables.js';

/** The oldest supported version, which introduced the current class names, and the newest version. */
const OLDEST_VERSION = 4;
const NEWEST_VERSION = 6;
const SYNC_BYTES = 16;
/** This value in place of a length means that a sync mark follows. */
const SYNC_ESCAPE = 0xffffffff;
const LONGEST_VINT = 9;

interface Header {
  readonly key: WritableDecoder;
  readonly value: WritableDecoder;
  readonly codec: Decompressor | undefined;
  readonly inBlocks: boolean;
}

/**
 * The records of Hadoop's SequenceFile as lines of text, with a tab between key and value. Only values of Hadoop's own
 * classes can be shown. Throws MalformedBytes.
 */
export async function* sequenceFileLines(input: BufferedStreamReader): AsyncGenerator<string, void> {
  const header = await readHeader(input);
  if (header.inBlocks) yield* linesOfBlocks(input, header);
  else yield* linesOfRecords(input, header);
}

async function readHeader(input: BufferedStreamReader): Promise<Header> {
  const start = await input.take(4);
  const version = start[3]!;
  if (version < OLDEST_VERSION || version > NEWEST_VERSION) {
    throw new MalformedBytes(
      `unsupported sequence file version ${version}; versions ${OLDEST_VERSION} to ${NEWEST_VERSION} are supported`,
    );
  }
  const key = decoderFor(await text(input));
  const value = decoderFor(await text(input));
  const [compressed, inBlocks] = await input.take(2);
  let codec: Decompressor | undefined;
  if (compressed !== 0) {
    const name = version > OLDEST_VERSION ? await text(input) : 'org.apache.hadoop.io.compress.DefaultCodec';
    codec = decompressorForClass(name);
    if (codec === undefined) throw new MalformedBytes(`Unknown codec: ${name}`);
  }
  if (version === NEWEST_VERSION) {
    for (let left = (await input.reader(4)).uint32() * 2; left > 0; left--) await text(input);
  }
  await input.take(SYNC_BYTES);
  return { key, value, codec, inBlocks: inBlocks !== 0 };
}

function decoderFor(className: string): WritableDecoder {
  const writable = findWritableDecoder(className);
  if (writable === undefined) throw new MalformedBytes(`WritableName can't load class: ${className}`);
  return writable;
}

async function* linesOfRecords(
  input: BufferedStreamReader,
  { key, value, codec }: Header,
): AsyncGenerator<string, void> {
  while (!(await input.atEnd())) {
    const length = (await input.reader(4)).uint32();
    if (length === SYNC_ESCAPE) {
      await input.take(SYNC_BYTES);
      continue;
    }
    const keyLength = (await input.reader(4)).uint32();
    if (keyLength > length) throw new MalformedBytes("a record's key is longer than the record");
    const record = await input.take(length);
    const valueBytes = await decompressed(codec, record.subarray(keyLength));
    yield `${key(new ByteReader(record, 0, keyLength))}\t${value(new ByteReader(valueBytes))}\n`;
  }
}

async function* linesOfBlocks(
  input: BufferedStreamReader,
  { key, value, codec }: Header,
): AsyncGenerator<string, void> {
  while (!(await input.atEnd())) {
    // Each block starts with a sync mark.
    await input.take(4 + SYNC_BYTES);
    const count = await vint(input);
    const parts: ByteReader[] = [];
    for (let part = 0; part < 4; part++) {
      parts.push(new ByteReader(await decompressed(codec, await input.take(await vint(input)))));
    }
    // The lengths of keys and values are not needed, because each value contains its own length.
    const [, keys, , values] = parts as [ByteReader, ByteReader, ByteReader, ByteReader];
    for (let left = count; left > 0; left--) yield `${key(keys)}\t${value(values)}\n`;
  }
}

function decompressed(codec: Decompressor | undefined, compressed: Uint8Array): Uint8Array | Promise<Uint8Array> {
  return codec === undefined ? compressed : decompressAll(codec, compressed);
}

async function vint(input: BufferedStreamReader): Promise<number> {
  const reader = new ByteReader(await input.peek(LONGEST_VINT));
  const value = readVint(reader);
  input.drop(reader.offset);
  return value;
}

async function text(input: BufferedStreamReader): Promise<string> {
  const length = await vint(input);
  return (await input.reader(length)).utf8(length);
}
