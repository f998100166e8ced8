import {
  type ChecksumFormat,
  checksumBytesPerChunk,
  encodeMetaHeader,
  META_HEADER_BYTES,
} from '../disk/meta-header.js';
import { splitBuffers } from '../disk/split-buffers.js';

/** What one write adds to the two files of a replica. */
export interface ReplicaWriteBatch {
  readonly data: readonly Uint8Array[];
  readonly checksums: readonly Uint8Array[];
  /** Where the checksums begin in their file. */
  readonly checksumsAt: number;
}

/** The data and the checksums at the end of a replica that wait to be written. */
export class WriteBuffer {
  /** The buffered range of the block. */
  startBytes: number;
  endBytes: number;
  private readonly format: ChecksumFormat;
  private data: Uint8Array[] = [];
  private checksums: Uint8Array[] = [];
  private checksumsAt = 0;
  private checksumsEnd = 0;

  /** @param lengthBytes the current length of the replica */
  constructor(format: ChecksumFormat, lengthBytes: number) {
    this.format = format;
    this.startBytes = lengthBytes;
    this.endBytes = lengthBytes;
  }

  get isEmpty(): boolean {
    return this.data.length === 0 && this.checksums.length === 0;
  }

  /** Adds the header of the meta file. Must be called before `add`. */
  addHeader(): void {
    this.checksums.push(encodeMetaHeader(this.format));
  }

  /** @param checksums the checksums of all chunks, beginning with the one that contains the present end */
  add(data: Uint8Array, checksums: Uint8Array): void {
    const checksumsAt = this.sumAt(this.endBytes);
    this.endBytes += data.length;
    this.data.push(data);
    // A new checksum of a partial chunk replaces the old one.
    if (checksumsAt < this.checksumsEnd)
      [this.checksums] = splitBuffers(this.checksums, checksumsAt - this.checksumsAt);
    if (this.checksums.length === 0) this.checksumsAt = checksumsAt;
    if (checksums.length > 0) this.checksums.push(checksums);
    this.checksumsEnd = checksumsAt + checksums.length;
  }

  /** Removes everything below `endBytes`, which is the end of a chunk or of all data. */
  take(endBytes: number): ReplicaWriteBatch {
    const { checksumsAt } = this;
    const checksumsEnd = endBytes === this.endBytes ? Number.POSITIVE_INFINITY : this.sumAt(endBytes);
    const [data, moreData] = splitBuffers(this.data, endBytes - this.startBytes);
    const [checksums, moreSums] = splitBuffers(this.checksums, checksumsEnd - checksumsAt);
    this.data = moreData;
    this.checksums = moreSums;
    this.startBytes = endBytes;
    this.checksumsAt = this.sumAt(endBytes);
    return { data, checksums, checksumsAt };
  }

  /** The offset in the meta file of the checksum for the chunk that contains `position`. */
  private sumAt(position: number): number {
    return META_HEADER_BYTES + Math.floor(position / this.format.bytesPerChecksum) * checksumBytesPerChunk(this.format);
  }
}
