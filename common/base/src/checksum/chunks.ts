import { AssertionFailure } from '../assert/index.js';
import { nativeCrc32c } from './native.js';

/** Length of one CRC in an array of checksums; CRCs are big-endian there, as in HDFS packets and meta files. */
const BYTES_PER_SUM = 4;

/** CRC32C (RFC 3720 B.4) as an unsigned number. `initial` is the CRC of the bytes before these. */
export function crc32c(bytes: Uint8Array, initial = 0): number {
  return nativeCrc32c(bytes, initial);
}

/** The number of chunks in `length` bytes, with a partial last one counted. */
export function chunkCount(length: number, bytesPerChecksum: number): number {
  return Math.ceil(length / bytesPerChecksum);
}

/** `verifyChunkCrcs` without the native addon. */
export function verifyChunkCrcs(
  data: Uint8Array,
  dataOffset: number,
  dataLength: number,
  checksums: Uint8Array,
  checksumsOffset: number,
  bytesPerChecksum: number,
): number {
  if (dataLength === 0) return -1;
  checkChunkBounds(data, dataOffset, dataLength, checksums, checksumsOffset, bytesPerChecksum);
  for (let done = 0, index = 0; done < dataLength; done += bytesPerChecksum, index++) {
    const length = Math.min(bytesPerChecksum, dataLength - done);
    const crc = nativeCrc32c(fastSubarray(data, dataOffset + done, length));
    if (crc !== sumAt(checksums, checksumsOffset + BYTES_PER_SUM * index)) return index;
  }
  return -1;
}

/** `computeChunkCrcs` without the native addon. */
export function computeChunkCrcs(
  data: Uint8Array,
  dataOffset: number,
  dataLength: number,
  bytesPerChecksum: number,
  into: Uint8Array,
  intoOffset: number,
): number {
  checkChunkBounds(data, dataOffset, dataLength, into, intoOffset, bytesPerChecksum);
  let at = intoOffset;
  for (let done = 0; done < dataLength; done += bytesPerChecksum) {
    const crc = nativeCrc32c(fastSubarray(data, dataOffset + done, Math.min(bytesPerChecksum, dataLength - done)));
    into[at] = crc >>> 24;
    into[at + 1] = crc >>> 16;
    into[at + 2] = crc >>> 8;
    into[at + 3] = crc;
    at += BYTES_PER_SUM;
  }
  return at - intoOffset;
}

function sumAt(checksums: Uint8Array, at: number): number {
  return ((checksums[at]! << 24) | (checksums[at + 1]! << 16) | (checksums[at + 2]! << 8) | checksums[at + 3]!) >>> 0;
}

/** PERF: takes a third of the time of Buffer.subarray. */
export function fastSubarray(data: Uint8Array, offset: number, length: number): Uint8Array {
  return length === data.length ? data : new Uint8Array(data.buffer, data.byteOffset + offset, length);
}

/**
 * A view can reach past `data` into the memory that `data` is part of, so wrong lengths must be refused first. Returns
 * the length of the checksums.
 */
export function checkChunkBounds(
  data: Uint8Array,
  dataOffset: number,
  dataLength: number,
  checksums: Uint8Array,
  checksumsOffset: number,
  bytesPerChecksum: number,
): number {
  const checksumsLength = BYTES_PER_SUM * chunkCount(dataLength, bytesPerChecksum);
  const checksumsEnd = checksumsOffset + checksumsLength;
  if (
    dataOffset >= 0 &&
    dataLength >= 0 &&
    dataOffset + dataLength <= data.length &&
    bytesPerChecksum > 0 &&
    checksumsOffset >= 0 &&
    checksumsEnd <= checksums.length
  ) {
    return checksumsLength;
  }
  throw new AssertionFailure(
    `chunks of ${bytesPerChecksum}: ${dataLength} bytes from ${dataOffset} of ${data.length}, ` +
      `checksums ${checksumsOffset} to ${checksumsEnd} of ${checksums.length}`,
  );
}
