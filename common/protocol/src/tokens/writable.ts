import { type ByteReader, type ByteWriter, MalformedBytes } from '@rfs/base/bytes';

/** WritableUtils.writeVLong and writeVInt: one byte from -112 to 127, otherwise a count and that many bytes. */
export function writeVariableLong(writer: ByteWriter, value: number): void {
  if (value >= -112 && value <= 127) {
    writer.uint8(value & 0xff);
    return;
  }
  const bytes: number[] = [];
  for (let rest = value < 0 ? -value - 1 : value; rest > 0; rest = Math.floor(rest / 256)) bytes.unshift(rest % 256);
  // As a signed byte, -113 means that one byte follows, -114 two, and so on. Negative numbers count from -121.
  writer.uint8(256 - (value < 0 ? 120 : 112) - bytes.length);
  for (const byte of bytes) writer.uint8(byte);
}

/** WritableUtils.readVLong. Beyond 2^53 the result is the nearest double. */
export function readVariableLong(reader: ByteReader): number {
  const first = (reader.uint8() << 24) >> 24;
  if (first >= -112) return first;
  const negative = first < -120;
  let value = 0;
  for (let left = (negative ? -120 : -112) - first; left > 0; left--) value = value * 256 + reader.uint8();
  return negative ? -value - 1 : value;
}

/** Reads bytes with their length before them. Throws MalformedBytes. */
export function readLengthPrefixed(reader: ByteReader): Uint8Array {
  const length = readVariableLong(reader);
  if (length < 0 || length > reader.remaining) throw new MalformedBytes(`${length} bytes expected, but fewer are left`);
  return reader.bytesCopy(length);
}

/** Writes bytes with their length before them. */
export function writeLengthPrefixed(writer: ByteWriter, bytes: Uint8Array): void {
  writeVariableLong(writer, bytes.length);
  writer.bytes(bytes);
}

/** Text.readFields. Throws MalformedBytes. */
export function readHadoopText(reader: ByteReader): string {
  return Buffer.from(readLengthPrefixed(reader)).toString('utf8');
}

/** Text.write */
export function writeHadoopText(writer: ByteWriter, text: string): void {
  writeLengthPrefixed(writer, Buffer.from(text, 'utf8'));
}
