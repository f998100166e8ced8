import type { Random } from '@rfs/base/env';

/** Ways to damage bytes. Each returns a new buffer. */
const WRONGS: readonly ((random: Random, bytes: Buffer) => Buffer)[] = [flip, overwrite, cut, insert, repeat, length];

/** Damages the bytes in one to three ways. */
export function mutateBytes(random: Random, bytes: Buffer): Buffer {
  let mutated: Buffer = bytes;
  for (let left = 1 + random.below(3); left > 0 && mutated.length > 0; left--) {
    mutated = (WRONGS[random.below(WRONGS.length)] as (typeof WRONGS)[number])(random, mutated);
  }
  return mutated;
}

/** One of the values. */
export function pick<T>(random: Random, values: readonly T[]): T {
  return values[random.below(values.length)] as T;
}

/** The bytes, damaged once in so many times. */
export function sometimesMutate(random: Random, oneIn: number, bytes: Buffer): Buffer {
  return random.below(oneIn) === 0 ? mutateBytes(random, bytes) : bytes;
}

/** Concatenates the pieces. */
export function concatChunks(pieces: readonly Uint8Array[]): Buffer {
  const joined = Buffer.allocUnsafe(pieces.reduce((sum, piece) => sum + piece.length, 0));
  let at = 0;
  for (const piece of pieces) {
    joined.set(piece, at);
    at += piece.length;
  }
  return joined;
}

function flip(random: Random, bytes: Buffer): Buffer {
  const flipped = Buffer.from(bytes);
  for (let left = 1 + random.below(4); left > 0; left--) {
    const at = random.below(flipped.length);
    flipped[at] = (flipped[at] as number) ^ (1 << random.below(8));
  }
  return flipped;
}

/** Overwrites a few bytes with a value that is special in many formats: zeros, all ones, or varints that do not end. */
function overwrite(random: Random, bytes: Buffer): Buffer {
  const filled = Buffer.from(bytes);
  const start = random.below(filled.length);
  const fill = [0x00, 0xff, 0x80, 0x7f][random.below(4)] as number;
  return filled.fill(fill, start, Math.min(filled.length, start + 1 + random.below(12)));
}

function cut(random: Random, bytes: Buffer): Buffer {
  return bytes.subarray(0, random.below(bytes.length + 1));
}

function insert(random: Random, bytes: Buffer): Buffer {
  const at = random.below(bytes.length + 1);
  return concatChunks([bytes.subarray(0, at), random.bytes(1 + random.below(16)), bytes.subarray(at)]);
}

function repeat(random: Random, bytes: Buffer): Buffer {
  const start = random.below(bytes.length);
  const end = Math.min(bytes.length, start + 1 + random.below(64));
  return concatChunks([bytes.subarray(0, end), bytes.subarray(start)]);
}

/** Overwrites four bytes with a number that may be read as a length. */
function length(random: Random, bytes: Buffer): Buffer {
  if (bytes.length < 4) return bytes;
  const changed = Buffer.from(bytes);
  const values = [0, 1, 0x7fffffff, 0x80000000, 0xffffffff, 1 << 20, bytes.length, random.uint32()];
  changed.writeUInt32BE(values[random.below(values.length)] as number, random.below(bytes.length - 3));
  return changed;
}
