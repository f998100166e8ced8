import { crc32 } from 'node:zlib';
import { chunkCount, computeChunkCrcs, crc32c, verifyChunkCrcs } from '@rfs/base/checksum';
import { type ChecksumFormat, ChecksumType } from '../disk/meta-header.js';

/** Extends a CRC over `bytes`. `initial` is the CRC of the preceding data. */
export function continueCrc(format: ChecksumFormat, bytes: Uint8Array, initial: number): number {
  return format.type === ChecksumType.CRC32 ? crc32(bytes, initial) : crc32c(bytes, initial);
}

/**
 * The index of the first chunk of `data` that does not match its checksum, or -1. `checksums` has four big-endian bytes for
 * each chunk. For type NULL it is empty, and everything matches.
 */
export function findBadChunk(format: ChecksumFormat, data: Uint8Array, checksums: Uint8Array): number {
  if (format.type === ChecksumType.NULL) return -1;
  if (format.type === ChecksumType.CRC32C) {
    return verifyChunkCrcs(data, 0, data.length, checksums, 0, format.bytesPerChecksum);
  }
  const view = new DataView(checksums.buffer, checksums.byteOffset, checksums.length);
  const chunks = chunkCount(data.length, format.bytesPerChecksum);
  for (let i = 0; i < chunks; i++) {
    const start = i * format.bytesPerChecksum;
    const end = Math.min(start + format.bytesPerChecksum, data.length);
    if (crc32(data.subarray(start, end)) !== view.getUint32(i * 4)) return i;
  }
  return -1;
}

/** The checksums of `data`, which must begin at a chunk boundary. */
export function checksumsOf(format: ChecksumFormat, data: Uint8Array): Buffer {
  if (format.type === ChecksumType.NULL) return Buffer.alloc(0);
  const chunks = chunkCount(data.length, format.bytesPerChecksum);
  const checksums = Buffer.allocUnsafeSlow(chunks * 4);
  if (format.type === ChecksumType.CRC32C) {
    computeChunkCrcs(data, 0, data.length, format.bytesPerChecksum, checksums, 0);
    return checksums;
  }
  for (let i = 0; i < chunks; i++) {
    const start = i * format.bytesPerChecksum;
    checksums.writeUInt32BE(crc32(data.subarray(start, Math.min(start + format.bytesPerChecksum, data.length))), i * 4);
  }
  return checksums;
}
