/** The polynomial of CRC32C (Castagnoli), with its bits reversed as the CRC register has them. */
export const CRC32C_POLYNOMIAL = 0x82f63b78;
/** The polynomial of gzip's CRC32, in the same form. */
export const CRC32_POLYNOMIAL = 0xedb88320;

/**
 * The CRC of data A followed by data B is shift(crc(A), length of B) xor crc(B). Here `shift` multiplies by x^(8 *
 * length) modulo the polynomial, which is a linear operator on 32 bits. For one fixed length it fits in four tables of
 * 256 words, one for each byte.
 */
export class CrcCombiner {
  private readonly tables: Int32Array;

  constructor(lengthBytes: number, polynomial = CRC32C_POLYNOMIAL) {
    const power = powerOfX(lengthBytes, polynomial);
    this.tables = new Int32Array(1024);
    for (let byte = 0; byte < 4; byte++) {
      for (let bit = 0; bit < 8; bit++) {
        const column = multiply(power, 1 << (byte * 8 + bit), polynomial);
        const step = 1 << bit;
        for (let value = step; value < 256; value++)
          if ((value & step) !== 0) this.tables[byte * 256 + value]! ^= column;
      }
    }
  }

  /**
   * Combines the CRCs of `count` chunks into the CRC of all of them. Each chunk has the length of this operator. The
   * CRCs are read from `checksums`, big-endian, starting at `offset`.
   */
  fold(checksums: Uint8Array, offset: number, count: number): number {
    const tables = this.tables;
    let crc = 0;
    for (let at = offset, end = offset + 4 * count; at < end; at += 4) {
      crc =
        tables[crc & 0xff]! ^
        tables[256 | ((crc >>> 8) & 0xff)]! ^
        tables[512 | ((crc >>> 16) & 0xff)]! ^
        tables[768 | (crc >>> 24)]! ^
        ((checksums[at]! << 24) | (checksums[at + 1]! << 16) | (checksums[at + 2]! << 8) | checksums[at + 3]!);
    }
    return crc >>> 0;
  }
}

/**
 * The CRC of A followed by B, from the CRCs of both and the length of B. It uses no tables, so it suits lengths that
 * vary.
 */
export function combineCrcs(crcA: number, crcB: number, lengthB: number, polynomial = CRC32C_POLYNOMIAL): number {
  return (multiply(powerOfX(lengthB, polynomial), crcA, polynomial) ^ crcB) >>> 0;
}

/** a * b modulo the polynomial. The highest bit is x^0, as in zlib's multmodp. */
function multiply(a: number, b: number, polynomial: number): number {
  let product = 0;
  let shifted = b;
  for (let bit = 31; bit >= 0; bit--) {
    if (((a >>> bit) & 1) !== 0) product ^= shifted;
    shifted = (shifted & 1) !== 0 ? (shifted >>> 1) ^ polynomial : shifted >>> 1;
  }
  return product;
}

/** x^(8 * lengthBytes) modulo the polynomial, computed by repeated squaring. */
function powerOfX(lengthBytes: number, polynomial: number): number {
  let result = 0x80000000;
  let square = 0x00800000;
  for (let rest = lengthBytes; rest > 0; rest = Math.floor(rest / 2)) {
    if (rest % 2 === 1) result = multiply(square, result, polynomial);
    square = multiply(square, square, polynomial);
  }
  return result;
}
