import { inflateRawSync } from 'node:zlib';
import { ByteReader, MalformedBytes } from '@rfs/base/bytes';
import { type BufferedStreamReader, bzip2Decompressor, decompressAll, decompressSnappy } from '@rfs/client/compression';
import { avroRecordsAsJson, parseAvroSchema } from './avro-json.js';

const MAGIC_BYTES = 4;
const SYNC_BYTES = 16;
const LONGEST_LONG = 10;
/** Data that is compressed with Snappy is followed by its CRC. */
const CRC_BYTES = 4;

/** Decompresses a block of the file. */
type BlockCodec = (compressed: Uint8Array) => Uint8Array | Promise<Uint8Array>;

const CODECS: ReadonlyMap<string, BlockCodec> = new Map<string, BlockCodec>([
  ['null', (compressed) => compressed],
  ['deflate', inflated],
  ['snappy', (compressed) => decompressSnappy(compressed.subarray(0, -CRC_BYTES))],
  ['bzip2', (compressed) => decompressAll(bzip2Decompressor, compressed)],
]);

/** The records of an Avro data file as JSON, with one record per line. Throws MalformedBytes. */
export async function* avroFileLines(input: BufferedStreamReader): AsyncGenerator<string, void> {
  const magic = await input.take(MAGIC_BYTES);
  if (magic[3] !== 1) throw new MalformedBytes(`unsupported Avro file version ${magic[3]}`);
  const { schema, decompress } = await readHeader(input);
  const type = parseAvroSchema(schema);
  while (!(await input.atEnd())) {
    const count = await long(input);
    const compressed = await bytes(input);
    for (const record of avroRecordsAsJson(type, await decompress(compressed), count)) yield `${record}\n`;
    await input.take(SYNC_BYTES);
  }
}

/** Reads the header, a map from text to bytes. Only the schema and the codec are used. */
async function readHeader(input: BufferedStreamReader): Promise<{ schema: string; decompress: BlockCodec }> {
  let schema = '';
  let codec = 'null';
  for (let count = await long(input); count !== 0; count = await long(input)) {
    if (count < 0) await long(input);
    for (let left = Math.abs(count); left > 0; left--) {
      const key = await text(input);
      const content = await text(input);
      if (key === 'avro.schema') schema = content;
      else if (key === 'avro.codec') codec = content;
    }
  }
  await input.take(SYNC_BYTES);
  const decompress = CODECS.get(codec);
  if (decompress === undefined) throw new MalformedBytes(`Unrecognized codec: ${codec}`);
  return { schema, decompress };
}

async function long(input: BufferedStreamReader): Promise<number> {
  const reader = new ByteReader(await input.peek(LONGEST_LONG));
  const value = reader.zigzag64();
  input.drop(reader.offset);
  return value;
}

async function text(input: BufferedStreamReader): Promise<string> {
  return Buffer.from(await bytes(input)).toString();
}

async function bytes(input: BufferedStreamReader): Promise<Uint8Array> {
  const length = await long(input);
  if (length < 0) throw new MalformedBytes(`invalid length ${length}`);
  return input.take(length);
}

function inflated(compressed: Uint8Array): Uint8Array {
  try {
    return inflateRawSync(compressed);
  } catch {
    throw new MalformedBytes('an Avro block is not in deflate format');
  }
}
