import { addon } from '../system/index.js';
import * as portable from './chunks.js';

const findBadChunk = addon?.findBadChunk;
const compute = addon?.computeChunks;

/**
 * Checks each chunk of `data` against its CRC32C in `checksums` (big-endian, four bytes a chunk). The last chunk may be
 * partial. Returns the index of the first chunk that does not match, or -1.
 *
 * PERF: 20 GB/s, and 4 GB/s without the native addon.
 */
export const verifyChunkCrcs: typeof portable.verifyChunkCrcs =
  findBadChunk === undefined
    ? portable.verifyChunkCrcs
    : (data, dataOffset, dataLength, checksums, checksumsOffset, bytesPerChecksum) => {
        const checksumsLength = portable.checkChunkBounds(
          data,
          dataOffset,
          dataLength,
          checksums,
          checksumsOffset,
          bytesPerChecksum,
        );
        const region = portable.fastSubarray(data, dataOffset, dataLength);
        return findBadChunk(
          region,
          bytesPerChecksum,
          portable.fastSubarray(checksums, checksumsOffset, checksumsLength),
        );
      };

/** Writes the CRC32C of each chunk of `data` into `into`, big-endian. Returns the number of bytes written. */
export const computeChunkCrcs: typeof portable.computeChunkCrcs =
  compute === undefined
    ? portable.computeChunkCrcs
    : (data, dataOffset, dataLength, bytesPerChecksum, into, intoOffset) => {
        const checksumsLength = portable.checkChunkBounds(
          data,
          dataOffset,
          dataLength,
          into,
          intoOffset,
          bytesPerChecksum,
        );
        const region = portable.fastSubarray(data, dataOffset, dataLength);
        compute(region, bytesPerChecksum, portable.fastSubarray(into, intoOffset, checksumsLength));
        return checksumsLength;
      };
