const BYTES = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'));

/**
 * The 8 hexadecimal digits of a number below 2^32.
 *
 * PERF: `toString(16)` takes five times as long for large numbers, and each span needs several.
 */
export function uint32ToHex(word: number): string {
  return BYTES[word >>> 24]! + BYTES[(word >>> 16) & 255]! + BYTES[(word >>> 8) & 255]! + BYTES[word & 255]!;
}
