/**
 * The sizes of Java's number types in bits. A number cannot represent all values of a long exactly, so texts are
 * checked as bigint.
 */
const JAVA_BITS = { short: 16, integer: 32, long: 64 } as const;

export type JavaIntegerType = keyof typeof JAVA_BITS;

/** The value that Java's parseShort, parseInt or parseLong returns for `text`; undefined where they throw. */
export function parseJavaNumber(text: string, type: JavaIntegerType, radix: 8 | 10): bigint | undefined {
  const match = (radix === 8 ? /^([+-]?)([0-7]{1,64})$/ : /^([+-]?)([0-9]{1,64})$/).exec(text);
  if (match === null) return undefined;
  const size = BigInt(radix === 8 ? `0o${match[2]}` : match[2]!);
  const value = match[1] === '-' ? -size : size;
  const limit = 1n << BigInt(JAVA_BITS[type] - 1);
  return value >= -limit && value < limit ? value : undefined;
}
