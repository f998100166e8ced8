import { ByteWriter } from '@rfs/base/bytes';

/** Length of one buffer of a full report. */
const BUFFER_BYTES = 1 << 17;
const LONGEST_ENTRY_BYTES = 31;

/** Finalized replicas in the form of a full report (BlockListAsLongs). */
export class EncodedReplicas {
  count = 0;
  private readonly full: Uint8Array[] = [];
  private readonly writer = new ByteWriter(256);

  get buffers(): Uint8Array[] {
    return [...this.full, this.writer.written()];
  }

  add(blockId: number, lengthBytes: number, stamp: number): void {
    const { writer } = this;
    if (writer.offset + LONGEST_ENTRY_BYTES > BUFFER_BYTES) this.full.push(writer.take(BUFFER_BYTES));
    writer.zigzagId(blockId);
    writer.varint64(lengthBytes);
    writer.varint64(stamp);
    // The state FINALIZED.
    writer.varint32(0);
    this.count++;
  }
}
