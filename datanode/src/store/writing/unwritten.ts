import { type ChecksumFormat, encodeMetaHeader, META_HEADER_BYTES, sumBytes } from '../disk/meta-header.js';
import { splitPieces } from '../disk/pieces.js';

/** What one write adds to the two files of a replica. */
export interface Batch {
  readonly data: readonly Uint8Array[];
  readonly sums: readonly Uint8Array[];
  /** Where the checksums begin in their file. */
  readonly sumsAt: number;
}

/** The data and the checksums at the end of a replica that wait to be written. */
export class Unwritten {
  /** The part of the block that waits. */
  startBytes: number;
  endBytes: number;
  private readonly format: ChecksumFormat;
  private data: Uint8Array[] = [];
  private sums: Uint8Array[] = [];
  private sumsAt = 0;
  private sumsEnd = 0;

  /** @param lengthBytes how much the replica has already */
  constructor(format: ChecksumFormat, lengthBytes: number) {
    this.format = format;
    this.startBytes = lengthBytes;
    this.endBytes = lengthBytes;
  }

  get isEmpty(): boolean {
    return this.data.length === 0 && this.sums.length === 0;
  }

  /** Adds the beginning of the file of checksums. This must come first. */
  addHeader(): void {
    this.sums.push(encodeMetaHeader(this.format));
  }

  /** @param sums the checksums of all chunks, beginning with the one that contains the present end */
  add(data: Uint8Array, sums: Uint8Array): void {
    const sumsAt = this.sumAt(this.endBytes);
    this.endBytes += data.length;
    this.data.push(data);
    // A new checksum of a partial chunk replaces the old one.
    if (sumsAt < this.sumsEnd) [this.sums] = splitPieces(this.sums, sumsAt - this.sumsAt);
    if (this.sums.length === 0) this.sumsAt = sumsAt;
    if (sums.length > 0) this.sums.push(sums);
    this.sumsEnd = sumsAt + sums.length;
  }

  /** Removes everything below `endBytes`, which is the end of a chunk or of all data. */
  take(endBytes: number): Batch {
    const { sumsAt } = this;
    const sumsEnd = endBytes === this.endBytes ? Number.POSITIVE_INFINITY : this.sumAt(endBytes);
    const [data, moreData] = splitPieces(this.data, endBytes - this.startBytes);
    const [sums, moreSums] = splitPieces(this.sums, sumsEnd - sumsAt);
    this.data = moreData;
    this.sums = moreSums;
    this.startBytes = endBytes;
    this.sumsAt = this.sumAt(endBytes);
    return { data, sums, sumsAt };
  }

  /** Where the checksum of the chunk with this position is in its file. */
  private sumAt(position: number): number {
    return META_HEADER_BYTES + Math.floor(position / this.format.bytesPerChecksum) * sumBytes(this.format);
  }
}
