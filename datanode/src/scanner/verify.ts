import { Blake3 } from '@rfs/base/checksum';
import {
  checksumBytes,
  checksumsLength,
  findBadChunk,
  META_HEADER_BYTES,
  type ReadableReplica,
} from '../store/index.js';

/** The amount that is read and checked in one turn of the event loop. It takes much less than a millisecond. */
const SLICE_BYTES = 1024 * 1024;

export type Verdict =
  | { readonly kind: 'good'; readonly digest: Uint8Array }
  | { readonly kind: 'stopped' }
  | { readonly kind: 'damaged'; readonly detail: string };

/**
 * Reads a whole replica and checks every chunk against its checksum, and all data against the digest.
 * @param recorded the digest from when the replica was written; null if there is none
 * @param spend called before each read with the cost for the disk; false ends the verification
 * @throws the disk's error
 */
export async function verifyReplica(
  replica: Pick<ReadableReplica, 'data' | 'meta' | 'format' | 'endBytes'>,
  recorded: Uint8Array | null,
  spend: (bytes: number) => Promise<boolean>,
): Promise<Verdict> {
  const { data, meta, format, endBytes } = replica;
  const chunk = format.bytesPerChecksum;
  const sliceBytes = Math.max(chunk, SLICE_BYTES - (SLICE_BYTES % chunk));
  const dataBuffer = Buffer.allocUnsafeSlow(Math.min(sliceBytes, endBytes));
  const sumsBuffer = Buffer.allocUnsafeSlow(checksumsLength(format, dataBuffer.length));
  const hasher = new Blake3();
  for (let position = 0; position < endBytes; position += sliceBytes) {
    const length = Math.min(sliceBytes, endBytes - position);
    const bytes = dataBuffer.subarray(0, length);
    const checksums = sumsBuffer.subarray(0, meta === null ? 0 : checksumsLength(format, length));
    if (!(await spend(length + checksums.length))) return { kind: 'stopped' };
    if ((await read(data, bytes, position)) < length) return damaged(`the file ends before ${endBytes}`);
    if (meta !== null) {
      const checksumsAt = META_HEADER_BYTES + (position / chunk) * checksumBytes(format);
      if ((await read(meta, checksums, checksumsAt)) < checksums.length)
        return damaged(`checksums from ${position} on are missing`);
      const bad = findBadChunk(format, bytes, checksums);
      if (bad >= 0) return damaged(`the chunk at ${position + bad * chunk} does not match its checksum`);
    }
    hasher.update(bytes);
  }
  const digest = hasher.digest();
  if (recorded !== null && Buffer.compare(digest, recorded) !== 0) {
    return damaged('the data matches its checksums, but not its digest');
  }
  return { kind: 'good', digest };
}

function damaged(detail: string): Verdict {
  return { kind: 'damaged', detail };
}

/** Reads until `into` is full or the file ends. Returns the number of bytes. */
function read(file: ReadableReplica['data'], into: Uint8Array, position: number): Promise<number> {
  return new Promise((resolve, reject) => {
    file.read(into, position, (error, count) => (error === null ? resolve(count) : reject(error)));
  });
}
