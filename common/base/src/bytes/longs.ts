/**
 * How a number represents a Java long. Up to 2^53 it is exact. Above, it is the nearest number, with two exceptions
 * that HDFS needs: MAX_LONG stands for Long.MAX_VALUE only, and the number before it for Long.MAX_VALUE - 1.
 */

/** Long.MAX_VALUE. In HDFS it means "no limit" or "unchanged". */
export const MAX_LONG = 2 ** 63;

/** Long.MAX_VALUE - 1, the largest quota of HDFS. */
export const MAX_QUOTA = 2 ** 63 - 1024;

const MAX = 2n ** 63n - 1n;

/** @param long from -2^63 to 2^63 - 1 */
export function numberOfLong(long: bigint): number {
  const number = Number(long);
  return number === MAX_LONG && long !== MAX ? MAX_QUOTA : number;
}

/** The long that a whole number stands for. */
export function longOfNumber(number: number): bigint {
  if (number >= MAX_LONG) return MAX;
  return number === MAX_QUOTA ? MAX - 1n : BigInt(number);
}
