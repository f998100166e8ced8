import { compiledFunctions } from '@rfs/base/system';
import type { NextWrite } from './files.js';

interface Native {
  readonly readCached: (descriptor: number, into: Uint8Array, position: number) => number;
  readonly writeTwo: (
    descriptor: number,
    pieces: readonly Uint8Array[],
    position: number,
    nextDescriptor: number,
    nextPieces: readonly Uint8Array[],
    nextPosition: number,
    done: (complete: number) => void,
  ) => number;
}

const native = compiledFunctions<Native>('common/base/native/descriptors.node');

/** Reads from a file as far as the data is in the page cache. Returns the number of bytes; 0 also without a compiler. */
export function readCached(descriptor: number, into: Uint8Array, position: number): number {
  return Math.max(0, native.readCached?.(descriptor, into, position) ?? 0);
}

/**
 * Writes to one file and then to another, with one trip to another thread. `done` gets the number of complete writes,
 * which is 0 without a compiler. The caller must keep all pieces until then.
 */
export function writeTwo(
  descriptor: number,
  pieces: readonly Uint8Array[],
  position: number,
  next: NextWrite,
  done: (complete: number) => void,
): void {
  if (native.writeTwo?.(descriptor, pieces, position, next.descriptor, next.pieces, next.position, done) !== 0) done(0);
}
