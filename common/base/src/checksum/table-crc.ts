import { CRC32C_POLYNOMIAL } from './combine.js';

/** Entry `256 * n + b` is the CRC of the byte `b` and `n` zero bytes after it. It is made at the first use. */
let tables: Int32Array | undefined;

/** CRC32C in JavaScript, continued from `initial`. It takes eight bytes at a time (slicing-by-8, Kounavis and Berry, 2005). */
export function tableDrivenCrc32c(bytes: Uint8Array, initial = 0): number {
  tables ??= makeTables();
  const table = tables;
  let crc = ~initial;
  let at = 0;
  for (; at + 8 <= bytes.length; at += 8) {
    crc =
      table[0x700 + ((crc ^ bytes[at]!) & 0xff)]! ^
      table[0x600 + (((crc >>> 8) ^ bytes[at + 1]!) & 0xff)]! ^
      table[0x500 + (((crc >>> 16) ^ bytes[at + 2]!) & 0xff)]! ^
      table[0x400 + ((crc >>> 24) ^ bytes[at + 3]!)]! ^
      table[0x300 + bytes[at + 4]!]! ^
      table[0x200 + bytes[at + 5]!]! ^
      table[0x100 + bytes[at + 6]!]! ^
      table[bytes[at + 7]!]!;
  }
  for (; at < bytes.length; at++) crc = table[(crc ^ bytes[at]!) & 0xff]! ^ (crc >>> 8);
  return ~crc >>> 0;
}

function makeTables(): Int32Array {
  const table = new Int32Array(8 * 256);
  for (let at = 0; at < table.length; at++) {
    let crc = at < 256 ? at : table[at - 256]!;
    for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ CRC32C_POLYNOMIAL : crc >>> 1;
    table[at] = crc;
  }
  return table;
}
