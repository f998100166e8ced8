import { crc32 } from 'node:zlib';
import { ByteReader } from '@rfs/base/bytes';
import { verifyChunkCrcs } from '@rfs/base/checksum';
import { ChecksumTypeProto } from '@rfs/protocol/messages';

/** The index of the first chunk of `data` that does not match its checksum of this type, or -1. */
export function findCorruptChunk(
  type: ChecksumTypeProto,
  data: Uint8Array,
  checksums: Uint8Array,
  bytesPerChecksum: number,
): number {
  if (type === ChecksumTypeProto.CHECKSUM_CRC32C)
    return verifyChunkCrcs(data, 0, data.length, checksums, 0, bytesPerChecksum);
  const sums = new ByteReader(checksums);
  for (let at = 0; at < data.length; at += bytesPerChecksum)
    if (crc32(data.subarray(at, at + bytesPerChecksum)) !== sums.uint32()) return at / bytesPerChecksum;
  return -1;
}
