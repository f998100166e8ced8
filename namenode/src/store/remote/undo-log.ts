import { ByteReader, ByteWriter } from '@rfs/base/bytes';
import { bytesToLatin1, latin1ToBytes, SortedMap } from '../sorted-map.js';
import type { LogPosition, RemoteCheckpointHead } from './checkpoint-head.js';
import type { RemoteRangeRows, RemoteStoreQuery } from './connection.js';
import { estimateRowMemoryBytes, type RowOverlay } from './overlay.js';

/** All namespace keys sort below this key, and the keys of the undo rows begin with it. */
export const NAMESPACE_KEY_UPPER_BOUND = '\xff';
/** An undo row is closed after the before-image with which it reaches this size. */
const UNDO_ROW_BYTES = 256 << 10;
const ROWS_PER_READ = 32;

export function undoLogRowKey(number: number): string {
  return NAMESPACE_KEY_UPPER_BOUND + number.toString(16).padStart(14, '0');
}

/**
 * Packs the values that rows had before a checkpoint into undo rows. An undefined value means that the row did not
 * exist. With fewer values than keys, the result is one empty row, which marks the checkpoint as not undoable.
 */
export function encodeUndoRows(
  base: LogPosition,
  end: LogPosition,
  keys: readonly string[],
  values: readonly (string | undefined)[],
): string[] {
  if (values.length < keys.length) return [''];
  const rows: string[] = [];
  const writer = new ByteWriter(4096);
  keys.forEach((key, at) => {
    const value = values[at];
    if (writer.offset === 0) {
      writer.uint32(rows.length === 0 ? base.checksum : end.checksum);
      writer.uint32(end.checksum);
    }
    writer.varint32(key.length);
    writer.bytes(latin1ToBytes(key));
    writer.varint32(value === undefined ? 0 : value.length + 1);
    if (value !== undefined) writer.bytes(latin1ToBytes(value));
    if (writer.offset < UNDO_ROW_BYTES && at < keys.length - 1) return;
    rows.push(bytesToLatin1(writer.written()));
    writer.reset();
  });
  return rows;
}

/** The before-images of the rows that were overwritten after one checkpoint, from the undo rows read so far. */
export class CheckpointUndoLog {
  readonly beforeImages: RowOverlay = new SortedMap();
  bytes = 0;
  /** The number of the next undo row to read. */
  end: number;
  /**
   * The checksum that the next undo row must begin with. A mismatch means that the row follows a different checkpoint.
   */
  private checksum: number;

  constructor(base: RemoteCheckpointHead) {
    this.end = base.undoEnd;
    this.checksum = base.checksum;
  }

  get nextRange(): RemoteStoreQuery['ranges'][number] {
    const maxBytes = ROWS_PER_READ * UNDO_ROW_BYTES;
    return {
      from: undoLogRowKey(this.end),
      to: undoLogRowKey(Number.MAX_SAFE_INTEGER),
      reverse: false,
      maxRows: ROWS_PER_READ,
      maxBytes,
    };
  }

  /**
   * Adds undo rows, some of which may already be known. Returns false if the next row is missing, is empty or does not
   * match.
   */
  add({ keys, values }: RemoteRangeRows): boolean {
    for (const [at, key] of keys.entries()) {
      if (key > undoLogRowKey(this.end)) return false;
      if (key === undoLogRowKey(this.end) && !this.addRow(values[at] as string)) return false;
    }
    return true;
  }

  private addRow(row: string): boolean {
    const reader = new ByteReader(latin1ToBytes(row));
    if (row === '' || reader.uint32() !== this.checksum) return false;
    this.checksum = reader.uint32();
    while (reader.remaining > 0) {
      const key = bytesToLatin1(reader.bytes(reader.varint32()));
      const length = reader.varint32();
      const value = length === 0 ? null : bytesToLatin1(reader.bytes(length - 1));
      if (this.beforeImages.get(key) !== undefined) continue;
      this.beforeImages.set(key, { value });
      this.bytes += estimateRowMemoryBytes(key, value);
    }
    this.end++;
    return true;
  }
}
