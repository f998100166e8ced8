import { seededRandom } from '@rfs/base/system';

/**
 * Not a multiple of the size of a chunk, packet or block, so that bytes in a wrong place differ from the correct ones.
 */
const PERIOD = 1_000_003;
const BYTES = Buffer.from(seededRandom('soak').bytes(PERIOD));
const LONGEST = 256 * 1024;

/**
 * The byte at each offset of a file is fixed. So any part can be checked at any time, even while others write, append
 * or truncate.
 */
export function* expectedFileBytes(file: number, from: number, to: number): Generator<Buffer, void> {
  for (let at = from; at < to;) {
    const start = (file * 7919 + at) % PERIOD;
    const piece = BYTES.subarray(start, Math.min(PERIOD, start + to - at, start + LONGEST));
    yield piece;
    at += piece.length;
  }
}

/** Throws when `piece`, which was read at `position`, has a wrong byte. */
export function assertExpectedFileBytes(path: string, file: number, position: number, piece: Uint8Array): void {
  let at = 0;
  for (const right of expectedFileBytes(file, position, position + piece.length)) {
    if (right.compare(piece, at, at + right.length) !== 0) {
      throw new SoakFault(`${path} has wrong bytes between ${position + at} and ${position + at + right.length}`);
    }
    at += right.length;
  }
}

/** An error that must never happen, whatever fails. */
export class SoakFault extends Error {
  override readonly name = 'SoakFault';
}
