import type { BlockFile, FileSystem } from '../disk/file-system.js';
import type { ReplicaPaths } from '../disk/layout.js';
import {
  type ChecksumFormat,
  ChecksumType,
  checksumBytesPerChunk,
  decodeMetaHeader,
  META_HEADER_BYTES,
} from '../disk/meta-header.js';
import { checksumsOf, continueCrc, findBadChunk } from './chunk-checksums.js';

/** The verified prefix of a replica that was not closed. */
export interface VerifiedReplicaPrefix {
  readonly lengthBytes: number;
  /** Null if the header of the meta file is missing. The length is then 0. */
  readonly format: ChecksumFormat | null;
}

/** How much is read at a time to verify all chunks of a replica. */
const VERIFIED_PIECE_BYTES = 1024 * 1024;
/** The smallest unit that a disk writes atomically. */
const SECTOR_BYTES = 512;

/**
 * Truncates a replica in `rbw` to the prefix that matches its checksums (BlockPoolSlice.validateIntegrityAndSetLength).
 * HDFS drops a last chunk that does not match its checksum. rfs keeps the longest prefix of that chunk that matches,
 * because the prefix was acknowledged before the crash interrupted a write to the chunk.
 * @param suspect which chunks to verify. Data is written before its checksums, so after a failed write only the last
 * chunk can be incomplete. After a power loss or a failure of the file system, any page of either file can be missing.
 */
export function truncateToVerified(
  files: FileSystem,
  paths: ReplicaPaths,
  suspect: 'last chunk' | 'all chunks',
): Promise<VerifiedReplicaPrefix> {
  return verifyPrefix(files, paths, suspect === 'all chunks', 'update');
}

/** The length of the prefix of a plain replica that matches its checksums. Changes nothing. */
export async function measureIntactPrefix(files: FileSystem, paths: ReplicaPaths): Promise<number> {
  return (await verifyPrefix(files, paths, true, 'read')).lengthBytes;
}

/** @param mode with `update`, the files are truncated to the prefix */
async function verifyPrefix(
  files: FileSystem,
  paths: ReplicaPaths,
  verifiesAll: boolean,
  mode: 'read' | 'update',
): Promise<VerifiedReplicaPrefix> {
  const dataLength = await files.sizeBytes(paths.data);
  const metaLength = await files.sizeBytes(paths.meta);
  if (dataLength === null || metaLength === null || metaLength < META_HEADER_BYTES)
    return { lengthBytes: 0, format: null };
  const data = await files.open(paths.data, mode);
  try {
    const meta = await files.open(paths.meta, mode);
    try {
      return await verifyOpen(data, dataLength, meta, metaLength, verifiesAll, mode === 'update');
    } finally {
      await meta.close();
    }
  } finally {
    await data.close();
  }
}

async function verifyOpen(
  data: BlockFile,
  dataLength: number,
  meta: BlockFile,
  metaLength: number,
  verifiesAll: boolean,
  truncates: boolean,
): Promise<VerifiedReplicaPrefix> {
  const format = decodeMetaHeader(await readFileRange(meta, META_HEADER_BYTES, 0));
  if (format === null) return { lengthBytes: 0, format: null };
  if (format.type === ChecksumType.NULL) return { lengthBytes: dataLength, format };
  const { bytesPerChecksum } = format;
  const size = checksumBytesPerChunk(format);
  const chunks = Math.min(
    Math.ceil(dataLength / bytesPerChecksum),
    Math.floor((metaLength - META_HEADER_BYTES) / size),
  );
  const chunksInPiece = Math.ceil(VERIFIED_PIECE_BYTES / bytesPerChecksum);
  let first = verifiesAll ? 0 : Math.max(0, chunks - 1);
  let lengthBytes = first * bytesPerChecksum;
  for (; first < chunks; first += chunksInPiece) {
    const count = Math.min(chunksInPiece, chunks - first);
    const piece = await readFileRange(data, Math.min(count * bytesPerChecksum, dataLength - lengthBytes), lengthBytes);
    const sums = await readFileRange(meta, count * size, META_HEADER_BYTES + first * size);
    const bad = findBadChunk(format, piece, sums);
    if (bad < 0) lengthBytes += piece.length;
    else {
      const chunk = piece.subarray(bad * bytesPerChecksum, (bad + 1) * bytesPerChecksum);
      const [sum, sumAt] = [sums.readUInt32BE(bad * size), META_HEADER_BYTES + (first + bad) * size];
      let matchedBytes = longestPrefixMatchingCrc(format, chunk, sum);
      if (matchedBytes === 0 && verifiesAll && truncates)
        matchedBytes = await repairTornChecksum(meta, format, chunk, sum, sumAt);
      lengthBytes += bad * bytesPerChecksum + matchedBytes;
      break;
    }
  }
  if (!truncates) return { lengthBytes, format };
  if (lengthBytes < dataLength) await data.truncate(lengthBytes);
  const keptMeta = META_HEADER_BYTES + Math.ceil(lengthBytes / bytesPerChecksum) * size;
  if (keptMeta < metaLength) await meta.truncate(keptMeta);
  return { lengthBytes, format };
}

/**
 * Repairs the checksum `sum` at `position` if a power loss has torn it. The header has seven bytes, so every 128th checksum has
 * its first byte in one sector and the other three in the next. Each part is then from the checksum of some prefix of the
 * chunk, and both prefixes include all synced bytes.
 * @returns the length of the prefix that the three bytes confirm; 0 if a torn write does not explain the checksum
 */
async function repairTornChecksum(
  meta: BlockFile,
  format: ChecksumFormat,
  chunk: Uint8Array,
  sum: number,
  position: number,
): Promise<number> {
  if ((position + 1) % SECTOR_BYTES !== 0) return 0;
  const lengthBytes = longestPrefixMatchingCrc(format, chunk, sum, 0x00ffffff);
  if (lengthBytes === 0 || longestPrefixMatchingCrc(format, chunk, sum, 0xff000000) === 0) return 0;
  await writeFileRange(meta, checksumsOf(format, chunk.subarray(0, lengthBytes)), position);
  await syncOpenFile(meta);
  return lengthBytes;
}

/** The length of the longest prefix of `chunk` whose CRC equals `sum` in the bits of `mask`; 0 if there is none. */
export function longestPrefixMatchingCrc(
  format: ChecksumFormat,
  chunk: Uint8Array,
  sum: number,
  mask = 0xffffffff,
): number {
  if (continueCrc(format, chunk, 0) === sum) return chunk.length;
  let longest = 0;
  let crc = 0;
  for (let i = 0; i < chunk.length; i++) {
    crc = continueCrc(format, chunk.subarray(i, i + 1), crc);
    if (((crc ^ sum) & mask) === 0) longest = i + 1;
  }
  return longest;
}

/** Reads until `into` is full or the file ends. Returns the number of bytes. */
export function readFileInto(
  file: Pick<BlockFile, 'read'>,
  into: Uint8Array,
  position: number,
  client?: string,
): Promise<number> {
  return new Promise((resolve, reject) => {
    file.read(into, position, (error, count) => (error === null ? resolve(count) : reject(error)), client);
  });
}

/** Reads up to `length` bytes at `position`. */
export async function readFileRange(
  file: Pick<BlockFile, 'read'>,
  length: number,
  position: number,
  client?: string,
): Promise<Buffer> {
  const into = Buffer.allocUnsafeSlow(length);
  return into.subarray(0, await readFileInto(file, into, position, client));
}

/** Writes the bytes, or several pieces one after another. */
export function writeFileRange(file: BlockFile, bytes: Uint8Array | Uint8Array[], position: number): Promise<void> {
  return new Promise((resolve, reject) => {
    file.write([bytes].flat(), position, (error) => (error === null ? resolve() : reject(error)));
  });
}

/** fdatasync of an open file. */
export function syncOpenFile(file: BlockFile, client?: string): Promise<void> {
  return new Promise((resolve, reject) => file.sync((error) => (error === null ? resolve() : reject(error)), client));
}
