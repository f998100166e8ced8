import {
  type ChecksumFormat,
  CorruptReplica,
  checksumBytesForData,
  checksumBytesPerChunk,
  findBadChunk,
  META_HEADER_BYTES,
  type ReadableReplica,
  readFileInto,
} from '../../store/index.js';
import type { Readahead } from './readahead.js';

/** How many bytes of checksums to read for `dataLength` bytes of data. */
export function checksumBytesToRead(replica: ReadableReplica, format: ChecksumFormat, dataLength: number): number {
  return replica.meta === null ? 0 : checksumBytesForData(format, dataLength);
}

/**
 * Like {@link readVerified}, but synchronous. Returns false when this is impossible, because something is not in the
 * page cache or does not match. Then the content of `data` and `checksums` is undefined.
 */
export function readVerifiedSync(replica: ReadableReplica, position: number, data: Buffer, checksums: Buffer): boolean {
  const { format, meta } = replica;
  if (replica.data.readCached(data, position) < data.length) return false;
  if (meta === null) return true;
  return (
    meta.readCached(checksums, checksumsAt(format, position)) === checksums.length &&
    findBadChunk(format, data, checksums) < 0
  );
}

/**
 * Reads `data` and `checksums` from `position`, which must be a chunk boundary, and verifies the data. Call it after
 * {@link readVerifiedSync} has failed. Rejects with CorruptReplica or the disk's error.
 */
export async function readVerified(
  replica: ReadableReplica,
  position: number,
  data: Buffer,
  checksums: Buffer,
  readahead: Readahead,
): Promise<void> {
  const isFetched = await readahead.fetch(position, position + data.length);
  if (isFetched && readVerifiedSync(replica, position, data, checksums)) return;
  const { format, meta } = replica;
  const { client } = readahead;
  const reads = [filled(replica.data, data, position, client)];
  if (meta !== null) reads.push(filled(meta, checksums, checksumsAt(format, position), client));
  await Promise.all(reads);
  const bad = meta === null ? -1 : findBadChunk(format, data, checksums);
  if (bad < 0) return;
  const badAt = position + bad * format.bytesPerChecksum;
  const endBytes = position + data.length;
  if (endBytes - badAt < format.bytesPerChecksum) {
    // The requested range ends within a chunk. Others may have appended to that chunk, which changed its checksum.
    const last = await replica.lastChunk(endBytes);
    if (last !== null) {
      data.set(last.bytes, badAt - position);
      checksums.writeUInt32BE(last.crc, checksums.length - 4);
      return;
    }
  }
  throw new CorruptReplica(`chunk at ${badAt} is damaged`);
}

/** Where the checksums of the data from `position` on begin in the meta file. */
function checksumsAt(format: ChecksumFormat, position: number): number {
  return META_HEADER_BYTES + (position / format.bytesPerChecksum) * checksumBytesPerChunk(format);
}

/** Resolves when `into` is full. If the file ends earlier, it is damaged. */
async function filled(
  file: ReadableReplica['data'],
  into: Uint8Array,
  position: number,
  client: string,
): Promise<void> {
  const count = await readFileInto(file, into, position, client);
  if (count < into.length) throw new CorruptReplica(`the file ends at ${position + count}`);
}
