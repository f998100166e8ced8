import { assert } from '@rfs/base/assert';
import { PacketMemory } from './packet-memory.js';

/** Large enough for several packets of Hadoop's usual 64 KiB, and small enough for the processor's cache. */
export const SEGMENT_BYTES = 512 * 1024;
/** The most free segments that are kept while nobody receives data. */
const KEPT_SEGMENTS = 256;
/**
 * How much data one connection may hold for a slow disk. PERF: with more, the data has left the processor's cache before it
 * is written.
 */
const ALLOWANCE_BYTES = 3 * 1024 * 1024;
/**
 * When all connections hold more than this together, without the segments that they receive into, each may hold only
 * little.
 */
const PLENTY_BYTES = 256 * 1024 * 1024;
const LITTLE_BYTES = 256 * 1024;

/** The memory that sockets receive into. It is reused when nobody uses data in it. */
export class SegmentPool {
  /** The memory for data to send. */
  readonly packets = new PacketMemory();
  private readonly free: Segment[] = [];
  private lentBytes = 0;
  private receivers = 0;
  private readonly plentyBytes: number;
  private readonly keptSegments: number;

  /** @param workers how many pools the datanode has. They divide its limits */
  constructor(workers = 1) {
    this.plentyBytes = PLENTY_BYTES / workers;
    this.keptSegments = Math.ceil(KEPT_SEGMENTS / workers);
  }

  /** How much received data one connection may hold at the moment while others are slow to use it. */
  get allowanceBytes(): number {
    return this.lentBytes - this.receivers * SEGMENT_BYTES > this.plentyBytes ? LITTLE_BYTES : ALLOWANCE_BYTES;
  }

  /** Counts a connection that receives data. The one segment that it always has does not mean that it is slow. */
  join(): void {
    this.receivers++;
  }

  leave(): void {
    this.receivers--;
    this.free.length = Math.min(this.free.length, this.maxFree);
  }

  /** Returns a segment that is retained once. If `bytes` is more than the usual size, a new segment is allocated. */
  take(bytes: number): Segment {
    const kept = bytes > SEGMENT_BYTES ? undefined : this.free.pop();
    const segment = kept ?? new Segment(Buffer.allocUnsafeSlow(Math.max(SEGMENT_BYTES, bytes)), this);
    this.lentBytes += segment.memory.length;
    segment.retain();
    return segment;
  }

  release(segment: Segment): void {
    this.lentBytes -= segment.memory.length;
    if (segment.memory.length === SEGMENT_BYTES && this.free.length < this.maxFree) this.free.push(segment);
  }

  /** PERF: many writers need their segments again soon. New ones cost page faults and full garbage collections. */
  private get maxFree(): number {
    const neededBytes = Math.min(this.receivers * ALLOWANCE_BYTES, this.plentyBytes - this.lentBytes);
    return this.keptSegments + Math.max(0, Math.floor(neededBytes / SEGMENT_BYTES));
  }
}

export class Segment {
  readonly memory: Buffer;
  private readonly pool: SegmentPool | null;
  private holders: number;

  /** @param pool null for memory that belongs to somebody else; its creator retains it */
  constructor(memory: Buffer, pool: SegmentPool | null) {
    this.memory = memory;
    this.pool = pool;
    this.holders = pool === null ? 1 : 0;
  }

  retain(): void {
    this.holders++;
  }

  release(): void {
    this.holders--;
    assert(this.holders >= 0, 'a segment was released more often than retained');
    if (this.holders === 0) this.pool?.release(this);
  }

  /** True when only the caller uses the segment, so data that was already read may be overwritten. */
  get idle(): boolean {
    return this.holders === 1;
  }
}
