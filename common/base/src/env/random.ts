/**
 * A source of random numbers, always passed in as an argument. There is one root seed, and every component forks its
 * own stream from it.
 */
export interface Random {
  /** A uniform integer in [0, 2^32). */
  uint32(): number;
  /** A uniform integer in [0, bound); `bound` must be at least 1. */
  below(bound: number): number;
  /** `length` random bytes. */
  bytes(length: number): Uint8Array;
  /** A separate stream for the component `name`. It does not depend on how many numbers others draw. */
  fork(name: string): Random;
}

/** A random UUID (RFC 9562, version 4). */
export function randomUuid(random: Random): string {
  const bytes = Buffer.from(random.bytes(16));
  bytes[6] = (bytes[6]! & 0x0f) | 0x40;
  bytes[8] = (bytes[8]! & 0x3f) | 0x80;
  const hex = bytes.toString('hex');
  return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join('-');
}
