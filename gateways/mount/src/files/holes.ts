import { ErrnoError } from '../fuse/index.js';

/** The largest hole that one system call may create. HDFS has no sparse files, so holes are stored as zeros. */
export const MAX_HOLE_BYTES = 1024 ** 3;
const ZEROS = new Uint8Array(1024 * 1024);

/** Throws EFBIG if `offset` is too far beyond the end of a file. */
export function checkHoleSize(offset: number, lengthBytes: number): void {
  if (offset - lengthBytes > MAX_HOLE_BYTES) throw new ErrnoError('EFBIG', 'a hole of more than 1 GiB');
}

/** The content of a hole, in pieces. */
export function* zeroChunks(lengthBytes: number): Generator<Uint8Array, void> {
  for (let left = lengthBytes; left > 0; left -= ZEROS.length) yield ZEROS.subarray(0, left);
}
