import { StoreCorruption } from '@rfs/base/store';

/** A stored value ends with the checksum of its key and content (docs/reference/formats/store.md). */
export const ROW_CHECKSUM_BYTES = 6;

/** The two halves of the running hash. PERF: in variables of the module, V8 would allocate them on the heap. */
const state = new Int32Array(2);

/**
 * A hash of 48 bits over a key and the first `valueBytes` of a value. Each step is a bijection of the upper 32 bits, so
 * a change within one word of four bytes always changes the result. It is not a CRC, because checksums are added up to
 * a digest, in which the linear differences of two CRCs would cancel out too often.
 */
export function rowChecksum(key: Uint8Array, value: Uint8Array, valueBytes = value.length): number {
  state[0] = 0x243f6a88;
  state[1] = 0x13198a2e;
  absorb(key, key.length);
  absorb(value, valueBytes);
  return (state[0] >>> 0) * 0x10000 + (state[1] >>> 16);
}

/** Hashes the little-endian words of the bytes, of which the last is padded with zeros, and then their length. */
function absorb(bytes: Uint8Array, length: number): void {
  let high = state[0]!;
  let low = state[1]!;
  for (let at = 0; at < length + 4; at += 4) {
    let word = 0;
    if (at + 4 <= length) word = bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24);
    else if (at >= length) word = length;
    else for (let last = length - 1; last >= at; last--) word = (word << 8) | bytes[last]!;
    high = Math.imul(high ^ word, 0x9e3779b1);
    high ^= high >>> 15;
    low = Math.imul((low + high) | 0, 0x85ebca6b);
    low ^= low >>> 13;
  }
  state[0] = high;
  state[1] = low;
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
