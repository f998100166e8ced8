import { ByteReader, MalformedBytes } from '@rfs/base/bytes';
import { type FullBlockReport, ReplicaState } from '../types.js';

/**
 * The largest entry: four varints of at most ten bytes. An entry near the end of a buffer may continue in the next one.
 */
const MAX_ENTRY_BYTES = 40;
const LENGTH_LIMIT = 2 ** 48;
const STATE_MASK = 15;

/** Some entries of a report, in columns. */
export class BlockReportEntries {
  readonly ids: Float64Array;
  readonly lengths: Float64Array;
  readonly stamps: Float64Array;
  readonly states: Uint8Array;

  constructor(capacity: number) {
    this.ids = new Float64Array(capacity);
    this.lengths = new Float64Array(capacity);
    this.stamps = new Float64Array(capacity);
    this.states = new Uint8Array(capacity);
  }
}

/**
 * Reads the entries of a full report in both formats of BlockListAsLongs. Bits that this version of the format does not
 * define are ignored. Throws MalformedBytes when the report does not match its own header.
 */
export class BlockReportCursor {
  private readonly report: FullBlockReport;
  private readonly total: number;
  private readonly finalized: number;
  private entry = 0;
  /** The position of the next value in the old format. */
  private at = 2;
  private chunk = 0;
  private chunkOffset = 0;
  private readonly reader = new ByteReader(new Uint8Array(0));
  private readonly bridge = new Uint8Array(2 * MAX_ENTRY_BYTES);

  constructor(report: FullBlockReport) {
    this.report = report;
    const legacy = report.buffers.length === 0 && report.longs.length > 0;
    this.finalized = legacy ? (report.longs[0] as number) : 0;
    this.total = legacy ? this.finalized + (report.longs[1] as number) : report.entryCount;
    if (report.buffers.length > 0) this.reader.reset(report.buffers[0] as Uint8Array);
  }

  /** Reads at most `most` entries. Returns their number, which is 0 at the end. */
  read(into: BlockReportEntries, most: number): number {
    // A corrupt header may have a negative or non-integer count.
    const count = Math.min(most, into.ids.length, this.total - this.entry);
    if (!Number.isInteger(count) || count < 0) throw new MalformedBytes(`a block report of ${this.total} entries`);
    const { reader } = this;
    const { buffers } = this.report;
    for (let at = 0; at < count; at++, this.entry++) {
      if (buffers.length === 0) this.readLongs(into, at);
      else if (reader.remaining >= MAX_ENTRY_BYTES || this.chunk + 1 >= buffers.length) decode(reader, into, at);
      else this.readAcross(into, at);
    }
    return count;
  }

  /** Reads an entry that may continue in the next buffer. */
  private readAcross(into: BlockReportEntries, at: number): void {
    const { reader } = this;
    this.chunkOffset = reader.offset;
    const tail = reader.remaining;
    reader.reset(this.bridge, 0, this.fillBridge());
    decode(reader, into, at);
    this.leaveBridge(tail, reader.offset);
  }

  /** Copies the rest of this buffer and the beginning of the next ones. Returns the number of bytes. */
  private fillBridge(): number {
    let filled = 0;
    let from = this.chunkOffset;
    for (let i = this.chunk; i < this.report.buffers.length && filled < MAX_ENTRY_BYTES; i++) {
      const buffer = this.report.buffers[i] as Uint8Array;
      const length = Math.min(buffer.length - from, this.bridge.length - filled);
      this.bridge.set(buffer.subarray(from, from + length), filled);
      filled += length;
      from = 0;
    }
    return filled;
  }

  /**
   * Continues in the real buffers after `used` bytes of the bridge were read. `tail` of these bytes belonged to this
   * buffer.
   */
  private leaveBridge(tail: number, used: number): void {
    let offset = this.chunkOffset + used;
    if (used >= tail) {
      offset = used - tail;
      this.chunk++;
      while (
        this.chunk + 1 < this.report.buffers.length &&
        offset >= (this.report.buffers[this.chunk] as Uint8Array).length
      ) {
        offset -= (this.report.buffers[this.chunk] as Uint8Array).length;
        this.chunk++;
      }
    }
    this.reader.reset(this.report.buffers[this.chunk] as Uint8Array, offset);
  }

  private readLongs(into: BlockReportEntries, at: number): void {
    if (this.entry === this.finalized && this.at === 2 + 3 * this.finalized) this.at += 3;
    into.ids[at] = this.long();
    into.lengths[at] = this.long();
    into.stamps[at] = this.long();
    into.states[at] = this.entry < this.finalized ? ReplicaState.FINALIZED : stateOf(this.long());
  }

  private long(): number {
    const value = this.report.longs[this.at++];
    if (value === undefined) throw new MalformedBytes(`block report ends after ${this.report.longs.length} longs`);
    return value;
  }
}

function decode(reader: ByteReader, into: BlockReportEntries, at: number): void {
  into.ids[at] = reader.zigzagId();
  const length = reader.varint64();
  // PERF: the modulo operation on such a large number takes as long as decoding the rest of the entry.
  into.lengths[at] = length < LENGTH_LIMIT ? length : length % LENGTH_LIMIT;
  into.stamps[at] = reader.varint64();
  into.states[at] = stateOf(reader.varint32() & STATE_MASK);
}

function stateOf(value: number): ReplicaState {
  if (value > ReplicaState.TEMPORARY) throw new MalformedBytes(`replica state ${value}`);
  return value as ReplicaState;
}
