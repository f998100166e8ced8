import { endianness } from 'node:os';
import { ByteWriter } from '@rfs/base/bytes';
import { StoreCorruption } from '@rfs/base/store';
import { Xxh64 } from './xxh64.js';

/** A stored value ends with the checksum of its key and content (docs/contributing/formats/store.md). */
export const ROW_CHECKSUM_BYTES = 6;

const KEY_LENGTH_BYTES = 2;

let xxh64: Xxh64 | undefined;
/** PERF: unlike a DataView, a typed array takes the hash without allocating a BigInt. */
const hash = new BigInt64Array(1);
const hashWords = new Uint32Array(hash.buffer);
const LOW_WORD = endianness() === 'LE' ? 0 : 1;

/**
 * The low 48 bits of XXH64, with seed 0, over the length of the key as a big-endian u16, the key, and the first
 * `valueBytes` of the value. A CRC would not do: checksums are added up to a digest, in which the linear differences of
 * two CRCs cancel out too often.
 */
export function rowChecksum(key: Uint8Array, value: Uint8Array, valueBytes = value.length): number {
  const valueAt = KEY_LENGTH_BYTES + key.length;
  xxh64 ??= new Xxh64();
  const input = xxh64.input(valueAt + value.length);
  input[0] = key.length >>> 8;
  input[1] = key.length;
  input.set(key, KEY_LENGTH_BYTES);
  input.set(value, valueAt);
  hash[0] = xxh64.hash(valueAt + valueBytes);
  return (hashWords[1 - LOW_WORD]! & 0xffff) * 2 ** 32 + hashWords[LOW_WORD]!;
}

/** The big-endian number in the last `ROW_CHECKSUM_BYTES` bytes. */
export function readRowChecksum(bytes: Uint8Array): number {
  let checksum = 0;
  for (let at = Math.max(0, bytes.length - ROW_CHECKSUM_BYTES); at < bytes.length; at++)
    checksum = checksum * 256 + bytes[at]!;
  return checksum;
}

/**
 * The stored form of a value.
 * @param writer is reset, and holds the result. By default it has new memory
 */
export function appendRowChecksum(
  key: Uint8Array,
  value: Uint8Array,
  writer = new ByteWriter(value.length + ROW_CHECKSUM_BYTES),
): Buffer {
  const checksum = rowChecksum(key, value);
  writer.reset();
  writer.bytes(value);
  writer.uint16(checksum / 2 ** 32);
  writer.uint32(checksum);
  return writer.written();
}

/** True if a stored value and its key match their checksum. */
export function isRowChecksumValid(key: Uint8Array, stored: Uint8Array): boolean {
  const valueBytes = stored.length - ROW_CHECKSUM_BYTES;
  return valueBytes >= 0 && rowChecksum(key, stored, valueBytes) === readRowChecksum(stored);
}

/** A view of the content of a stored value. Throws StoreCorruption. */
export function verifyAndStripRowChecksum(key: Uint8Array, stored: Uint8Array): Uint8Array {
  if (!isRowChecksumValid(key, stored)) throw damagedRowError(key);
  return stored.subarray(0, stored.length - ROW_CHECKSUM_BYTES);
}

/** Any user may see the message, so it has only the table and the id of the key, and no file name. */
export function damagedRowError(key: Uint8Array, fault = 'has a wrong checksum'): StoreCorruption {
  return new StoreCorruption(`the row ${Buffer.from(key.subarray(0, 9)).toString('hex')} ${fault}`);
}
