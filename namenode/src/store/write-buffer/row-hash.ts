import { randomBytes } from 'node:crypto';

// Each process has its own random values, so clients cannot choose names whose hashes collide.
const random = randomBytes(8);
const SEED = random.readInt32LE(0);
const FACTOR = random.readInt32LE(4) | 1;
/** 2^32 divided by the golden ratio, a good factor for every table (Knuth, The Art of Computer Programming, 6.4). */
const GOLDEN_RATIO = 0x9e3779b1;
/** The number of low bits that the hash takes unchanged from the last byte. */
const NEIGHBOUR_BITS = 3;
const NEIGHBOURS = (1 << NEIGHBOUR_BITS) - 1;

/**
 * A hash of 32 bits over the `length` bytes from `from` on. Its low bits are good too, so it suits tables whose size is
 * a power of two.
 *
 * PERF: inodes and names with consecutive numbers share a CPU cache line, eight at a time. Most of the cost of a row is
 * waiting for its cache line.
 */
export function hashByteRange(bytes: Uint8Array, from: number, length: number): number {
  const end = from + length;
  const neighbour = bytes[end - 1]! & NEIGHBOURS;
  let hash = SEED ^ length;
  let at = from;
  for (const words = from + (length & 3); at < words; at++) {
    hash = Math.imul(hash ^ bytes[at]!, FACTOR);
    hash ^= hash >>> 15;
  }
  for (; at < end; at += 4) {
    let word = (bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!;
    if (at + 4 === end) word ^= neighbour;
    hash = Math.imul(hash ^ word, FACTOR);
    hash ^= hash >>> 15;
  }
  // Whatever the process's random factor is, this final mix spreads rows whose numbers differ by eight or more.
  hash = Math.imul(hash, GOLDEN_RATIO);
  hash ^= hash >>> 15;
  return (hash << NEIGHBOUR_BITS) | neighbour;
}
