/** Checksum types with their numbers in meta files and on the wire (DataChecksum.Type). */
export const ChecksumType = { NULL: 0, CRC32: 1, CRC32C: 2 } as const;
export type ChecksumType = (typeof ChecksumType)[keyof typeof ChecksumType];

/**
 * The length of the header: two bytes for the version, one for the type, four for bytesPerChecksum
 * (BlockMetadataHeader).
 */
export const META_HEADER_BYTES = 7;
const META_VERSION = 1;
/** Larger chunks are refused, because a packet must hold at least one whole chunk. */
const MAX_BYTES_PER_CHECKSUM = 16 * 1024 * 1024;

/** How the data of a replica is divided into chunks. Each chunk has a checksum in the meta file. */
export interface ChecksumFormat {
  readonly type: ChecksumType;
  readonly bytesPerChecksum: number;
}

/** The length of the checksum of one chunk. */
export function checksumBytesPerChunk(format: ChecksumFormat): number {
  return format.type === ChecksumType.NULL ? 0 : 4;
}

/** The length of the checksums for `dataBytes` bytes of data that begin at a chunk boundary. */
export function checksumBytesForData(format: ChecksumFormat, dataBytes: number): number {
  return Math.ceil(dataBytes / format.bytesPerChecksum) * checksumBytesPerChunk(format);
}

/** The length of the meta file for a replica with `dataBytes` bytes. */
export function metaFileLength(format: ChecksumFormat, dataBytes: number): number {
  return META_HEADER_BYTES + checksumBytesForData(format, dataBytes);
}

export function encodeMetaHeader(format: ChecksumFormat): Buffer {
  const header = Buffer.allocUnsafeSlow(META_HEADER_BYTES);
  header.writeUInt16BE(META_VERSION, 0);
  header.writeUInt8(format.type, 2);
  header.writeUInt32BE(format.bytesPerChecksum, 3);
  return header;
}

/** Parses a header. Null when the bytes are not a header with a version and type that we know. */
export function decodeMetaHeader(bytes: Uint8Array): ChecksumFormat | null {
  if (bytes.length < META_HEADER_BYTES) return null;
  const view = new DataView(bytes.buffer, bytes.byteOffset, META_HEADER_BYTES);
  if (view.getUint16(0) !== META_VERSION) return null;
  return toChecksumFormat(view.getUint8(2), view.getUint32(3));
}

/** Null for a type that we cannot compute, or a chunk size that is out of range. */
export function toChecksumFormat(type: number, bytesPerChecksum: number): ChecksumFormat | null {
  if (bytesPerChecksum < 1 || bytesPerChecksum > MAX_BYTES_PER_CHECKSUM) return null;
  switch (type) {
    case ChecksumType.NULL:
    case ChecksumType.CRC32:
    case ChecksumType.CRC32C:
      return { type, bytesPerChecksum };
    default:
      return null;
  }
}
