import { Blake3 } from '@rfs/base/checksum';
import { withOpenFile } from '../compress-dedup/data-file.js';
import { findBadChunk } from '../content/chunk-checksums.js';
import { readFileInto, writeFileRange } from '../content/integrity.js';
import type { FileSystem } from '../disk/file-system.js';
import type { ReplicaPaths } from '../disk/layout.js';
import { checksumBytesForData, checksumBytesPerChunk, META_HEADER_BYTES } from '../disk/meta-header.js';
import { closeReplicaFiles, openReplicaFiles, type ReplicaFiles } from '../replica-files.js';
import { type JobThrottle, waitForJobThrottle } from './job-throttle.js';

/** The amount that is read and checked in one event-loop iteration. It takes much less than a millisecond. */
const SLICE_BYTES = 1024 * 1024;

export type ReplicaVerifyResult =
  { readonly kind: 'good'; readonly digest: Uint8Array } | { readonly kind: 'damaged'; readonly detail: string };

/** The data of a replica on disk does not match its checksums. */
export class CorruptReplica extends Error {
  override readonly name = 'CorruptReplica';
}

interface Verification {
  readonly paths: ReplicaPaths;
  readonly lengthBytes: number;
  /** The digest from when the replica was written; null if there is none. */
  readonly recorded: Uint8Array | null;
}

/** Receives each slice of the data after its checksums were verified. */
type Sink = (bytes: Uint8Array, position: number) => Promise<void>;

/**
 * Reads a whole replica and checks every chunk against its checksum, and all data against the digest. Throws the disk's
 * error, and a FailureError for a damaged header.
 */
export async function verifyReplicaFiles(
  files: FileSystem,
  wanted: Verification,
  pace: JobThrottle,
  sink?: Sink,
): Promise<ReplicaVerifyResult> {
  const replica = await openReplicaFiles(files, wanted.paths, wanted.lengthBytes);
  try {
    return await verifyOpen(replica, wanted, pace, sink);
  } finally {
    await closeReplicaFiles(replica);
  }
}

/** Like {@link verifyReplicaFiles}, but also writes the data to the new file `to`. Read errors have `isOfSource` set. */
export function copyVerified(
  files: FileSystem,
  wanted: Verification & { to: string },
  pace: JobThrottle,
): Promise<ReplicaVerifyResult> {
  return withOpenFile(files, wanted.to, 'create', (file) => {
    let isOfSource = true;
    const write: Sink = async (bytes, position) => {
      isOfSource = false;
      await writeFileRange(file, bytes, position);
      isOfSource = true;
    };
    return verifyReplicaFiles(files, wanted, pace, write).catch((error: Error) => {
      // Copy the error, because a disk's scheduler passes the same error object to many callers.
      throw Object.assign(new Error(error.message), error, { isOfSource: isOfSource && !pace.signal?.aborted });
    });
  });
}

async function verifyOpen(
  { data, meta, format }: ReplicaFiles,
  { lengthBytes: endBytes, recorded }: Verification,
  pace: JobThrottle,
  sink: Sink | undefined,
): Promise<ReplicaVerifyResult> {
  const chunk = format.bytesPerChecksum;
  const sliceBytes = Math.max(chunk, SLICE_BYTES - (SLICE_BYTES % chunk));
  const dataBuffer = Buffer.allocUnsafeSlow(Math.min(sliceBytes, endBytes));
  const sumsBuffer = Buffer.allocUnsafeSlow(checksumBytesForData(format, dataBuffer.length));
  const hasher = new Blake3();
  for (let position = 0; position < endBytes; position += sliceBytes) {
    const length = Math.min(sliceBytes, endBytes - position);
    const bytes = dataBuffer.subarray(0, length);
    const checksums = sumsBuffer.subarray(0, meta === null ? 0 : checksumBytesForData(format, length));
    await waitForJobThrottle(pace, length + checksums.length);
    if ((await readFileInto(data, bytes, position)) < length) return damaged(`the file ends before ${endBytes}`);
    if (meta !== null) {
      const checksumsAt = META_HEADER_BYTES + (position / chunk) * checksumBytesPerChunk(format);
      if ((await readFileInto(meta, checksums, checksumsAt)) < checksums.length)
        return damaged(`checksums from ${position} on are missing`);
      const bad = findBadChunk(format, bytes, checksums);
      if (bad >= 0) return damaged(`the chunk at ${position + bad * chunk} does not match its checksum`);
    }
    hasher.update(bytes);
    await sink?.(bytes, position);
  }
  const digest = hasher.digest();
  if (recorded !== null && Buffer.compare(digest, recorded) !== 0) {
    return damaged('the data matches its checksums, but not its digest');
  }
  return { kind: 'good', digest };
}

function damaged(detail: string): ReplicaVerifyResult {
  return { kind: 'damaged', detail };
}
