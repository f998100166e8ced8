import { StoreCorruption } from '@rfs/base/store';
import { Xxh64 } from './xxh64.js';

/** A stored value ends with the checksum of its key and content (docs/reference/formats/store.md). */
export const ROW_CHECKSUM_BYTES = 6;

const KEY_LENGTH_BYTES = 2;

let xxh64: Xxh64 | undefined;
const hashBytes = new DataView(new ArrayBuffer(8));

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
  hashBytes.setBigInt64(0, xxh64.hash(valueAt + valueBytes));
  return hashBytes.getUint16(2) * 2 ** 32 + hashBytes.getUint32(4);
}

/** The big-endian number in the last `ROW_CHECKSUM_BYTES` bytes. */
export function readRowChecksum(bytes: Uint8Array): number {
  let checksum = 0;
  for (let at = Math.max(0, bytes.length - ROW_CHECKSUM_BYTES); at < bytes.length; at++)
    checksum = checksum * 256 + bytes[at]!;
  return checksum;
}

/** The stored form of a value, in new memory or at the start of `memory` if it fits there. */
export function appendRowChecksum(key: Uint8Array, value: Uint8Array, memory?: Buffer): Buffer {
  const length = value.length + ROW_CHECKSUM_BYTES;
  const stored =
    memory !== undefined && length <= memory.length ? memory.subarray(0, length) : Buffer.allocUnsafe(length);
  stored.set(value);
  stored.writeUIntBE(rowChecksum(key, value), value.length, ROW_CHECKSUM_BYTES);
  return stored;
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
