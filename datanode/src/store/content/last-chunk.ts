import { refusalError } from '@rfs/protocol/exceptions';
import type { BlockFile, FileSystem, ReplicaContent } from '../disk/file-system.js';
import type { ReplicaPaths } from '../disk/layout.js';
import {
  type ChecksumFormat,
  ChecksumType,
  checksumBytesPerChunk,
  decodeMetaHeader,
  META_HEADER_BYTES,
  metaFileLength,
} from '../disk/meta-header.js';
import { PREALLOCATION_BYTES } from '../disk/system-calls.js';
import { continueCrc } from './chunk-checksums.js';
import { longestPrefixMatchingCrc, readFileRange, syncOpenFile, writeFileRange } from './integrity.js';

/** The checksum state needed to append to a replica. */
export interface AppendChecksumState {
  readonly format: ChecksumFormat;
  /** The CRC of the partial chunk at the end; 0 if the replica ends at a chunk boundary. */
  readonly crc: number;
}

/**
 * Truncates a replica that has no writer to `lengthBytes`, and updates the checksum of its last chunk. If that chunk is
 * shortened or will get more data, it is verified first, because a new checksum must not hide damage. Throws when the
 * replica is too short or damaged there.
 */
export async function truncateReplica(
  files: FileSystem,
  paths: ReplicaPaths,
  lengthBytes: number,
): Promise<AppendChecksumState> {
  const data = await files.open(paths.data, 'update');
  try {
    const meta = await files.open(paths.meta, 'update');
    try {
      return await cutOpen(data, meta, paths, lengthBytes);
    } finally {
      await meta.close();
    }
  } finally {
    await data.close();
  }
}

/** The checksum format in the header of a meta file. Throws when the header is damaged. */
export async function readChecksumFormat(meta: BlockFile, path: string): Promise<ChecksumFormat> {
  const format = decodeMetaHeader(await readFileRange(meta, META_HEADER_BYTES, 0));
  if (format === null) throw refusalError('IOException', `Corrupted meta file ${path}`, 'CORRUPT_META_FILE');
  return format;
}

async function cutOpen(
  data: BlockFile,
  meta: BlockFile,
  paths: ReplicaPaths,
  lengthBytes: number,
): Promise<AppendChecksumState> {
  const format = await readChecksumFormat(meta, paths.meta);
  const dataLength = await data.sizeBytes();
  if (dataLength < lengthBytes) {
    throw refusalError('IOException', `${paths.data} has ${dataLength} bytes, ${lengthBytes} were expected`);
  }
  const partial = lengthBytes % format.bytesPerChecksum;
  const start = lengthBytes - partial;
  const sumAt = META_HEADER_BYTES + (start / format.bytesPerChecksum) * checksumBytesPerChunk(format);
  let crc = 0;
  let newSum: Buffer | null = null;
  if (partial > 0 && format.type !== ChecksumType.NULL) {
    const chunk = await readFileRange(data, Math.min(format.bytesPerChecksum, dataLength - start), start);
    const sum = await readFileRange(meta, checksumBytesPerChunk(format), sumAt);
    if (
      sum.length < checksumBytesPerChunk(format) ||
      longestPrefixMatchingCrc(format, chunk, sum.readUInt32BE(0)) < partial
    ) {
      throw refusalError('IOException', `Partial CRC mismatch in ${paths.data} between ${start} and ${lengthBytes}`);
    }
    crc = continueCrc(format, chunk.subarray(0, partial), 0);
    if (chunk.length > partial) {
      sum.writeUInt32BE(crc, 0);
      newSum = sum;
    }
  }
  // This order ensures that the last checksum always covers bytes that are on disk, and at least the bytes that are
  // kept.
  if ((await meta.sizeBytes()) > metaFileLength(format, lengthBytes))
    await meta.truncate(metaFileLength(format, lengthBytes));
  if (newSum !== null) {
    await writeFileRange(meta, newSum, sumAt);
    // Otherwise a power loss could leave the old checksum without the bytes that it covers.
    await syncOpenFile(meta);
  }
  // The truncation also releases space that a crashed writer has preallocated beyond the end.
  if (dataLength > lengthBytes || lengthBytes > PREALLOCATION_BYTES) await data.truncate(lengthBytes);
  return { format, crc };
}

/** The maximum number of attempts to read a checksum that is being overwritten. */
const MAX_READS = 5;

/**
 * Reads the last, partial chunk of the first `endBytes` bytes. Data may be appended to the replica at the same time.
 * Returns null when the chunk is damaged. The checksum on disk may already be that of a longer chunk, which also
 * verifies the beginning of the chunk. The checksum is read first, because a writer writes it last.
 * @param serialized takes the lock of the block, so that the replica is not truncated meanwhile
 */
export function readLastChunk(
  serialized: <T>(action: () => Promise<T>) => Promise<T>,
  data: ReplicaContent,
  meta: BlockFile,
  format: ChecksumFormat,
  endBytes: number,
): Promise<{ readonly bytes: Buffer; readonly crc: number } | null> {
  const partial = endBytes % format.bytesPerChecksum;
  const start = endBytes - partial;
  const sumAt = META_HEADER_BYTES + (start / format.bytesPerChecksum) * checksumBytesPerChunk(format);
  return serialized(async () => {
    let before: Buffer | null = null;
    for (let reads = 0; reads < MAX_READS; reads++) {
      const sum = await readFileRange(meta, checksumBytesPerChunk(format), sumAt);
      if (before?.equals(sum)) return null;
      const chunk = await readFileRange(data, format.bytesPerChecksum, start);
      if (
        sum.length === checksumBytesPerChunk(format) &&
        longestPrefixMatchingCrc(format, chunk, sum.readUInt32BE(0)) >= partial
      ) {
        const bytes = chunk.subarray(0, partial);
        return { bytes, crc: continueCrc(format, bytes, 0) };
      }
      before = sum;
    }
    return null;
  });
}
