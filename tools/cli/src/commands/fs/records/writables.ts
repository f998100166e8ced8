import { type ByteReader, MalformedBytes } from '@rfs/base/bytes';
import { formatJavaDouble, formatJavaFloat } from '../format/java-number.js';

/** Reads one value, and returns the text that its Java class would show. */
export type WritableDecoder = (reader: ByteReader) => string;

const PACKAGE = 'org.apache.hadoop.io.';

const WRITABLES: ReadonlyMap<string, WritableDecoder> = new Map<string, WritableDecoder>([
  ['Text', (reader) => reader.utf8(readVint(reader))],
  ['BytesWritable', (reader) => hexPairs(reader.bytes(reader.uint32()))],
  ['NullWritable', () => '(null)'],
  ['BooleanWritable', (reader) => String(reader.uint8() !== 0)],
  ['ByteWritable', (reader) => String((reader.uint8() << 24) >> 24)],
  ['ShortWritable', (reader) => String((reader.uint16() << 16) >> 16)],
  ['IntWritable', (reader) => String(reader.int32())],
  ['LongWritable', (reader) => String((BigInt(reader.int32()) << 32n) | BigInt(reader.uint32()))],
  ['VIntWritable', (reader) => String(readVlong(reader))],
  ['VLongWritable', (reader) => String(readVlong(reader))],
  ['FloatWritable', (reader) => formatJavaFloat(float32(reader.bytes(4)))],
  ['DoubleWritable', (reader) => formatJavaDouble(reader.float64())],
  ['MD5Hash', (reader) => Buffer.from(reader.bytes(16)).toString('hex')],
]);

/** The function that shows values of a class; undefined for a class that is not in Hadoop's own library. */
export function findWritableDecoder(className: string): WritableDecoder | undefined {
  return className.startsWith(PACKAGE) ? WRITABLES.get(className.slice(PACKAGE.length)) : undefined;
}

/** Reads a number of one to nine bytes (WritableUtils.readVLong). */
function readVlong(reader: ByteReader): bigint {
  const first = (reader.uint8() << 24) >> 24;
  if (first >= -112) return BigInt(first);
  const negative = first < -120;
  let value = 0n;
  for (let left = negative ? -120 - first : -112 - first; left > 0; left--)
    value = (value << 8n) | BigInt(reader.uint8());
  return negative ? ~value : value;
}

/** Like `readVlong`, for a count. */
export function readVint(reader: ByteReader): number {
  const value = Number(readVlong(reader));
  if (value < 0 || value > 2 ** 31) throw new MalformedBytes(`invalid length ${value}`);
  return value;
}

function hexPairs(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join(' ');
}

function float32(bytes: Uint8Array): number {
  return new DataView(bytes.buffer, bytes.byteOffset, 4).getFloat32(0);
}
