import { ByteReader, ByteWriter, ScratchBuffer } from '@rfs/base/bytes';
import type { StoreWriter } from '@rfs/base/store';

/** In each period of this many rows of a table, every second row is deferred: four of nine. */
const PERIOD = 9;
/**
 * Deferred rows are written when they reach this size. Their pages are then nearly always in the store's open
 * transaction.
 */
const HELD_BYTES = 256 << 10;

/**
 * Writes rows with ascending keys so that they fill 90 % of the store's pages. LMDB splits a full page in the middle,
 * so such rows leave each page half empty. Here five of nine rows fill the first half, and the other four follow later.
 * The rows must not be read before `flush`.
 */
export class DenseRowWriter {
  private readonly held = new ByteWriter(2 * HELD_BYTES);
  /** For each table, the position of its next row in the period. */
  private readonly phases = new Uint8Array(256);
  private readonly key = new ScratchBuffer();
  private readonly value = new ScratchBuffer();

  put(writer: StoreWriter, key: Uint8Array, value: Uint8Array): void {
    const table = key[0] as number;
    const phase = this.phases[table] as number;
    this.phases[table] = (phase + 1) % PERIOD;
    if (phase % 2 === 0) {
      writer.put(key, value);
      return;
    }
    this.held.delimited(key);
    this.held.delimited(value);
    if (this.held.offset >= HELD_BYTES) this.flush(writer);
  }

  /** Writes the deferred rows. */
  flush(writer: StoreWriter): void {
    const rows = this.held.written();
    const reader = new ByteReader(rows);
    const next = (memory: ScratchBuffer): Uint8Array => {
      const lengthBytes = reader.varint32();
      reader.skip(lengthBytes);
      return memory.copy(rows, reader.offset - lengthBytes, reader.offset);
    };
    while (reader.remaining > 0) writer.put(next(this.key), next(this.value));
    this.held.reset();
  }
}
