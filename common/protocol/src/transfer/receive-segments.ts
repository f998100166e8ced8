import { assert } from '@rfs/base/assert';
import { SendBufferPool } from './send-buffer-pool.js';

/** Large enough for several packets of Hadoop's usual 64 KiB, and small enough for the CPU cache. */
export const RECEIVE_SEGMENT_BYTES = 512 * 1024;
/**
 * How much data one connection may hold for a slow disk. PERF: with more, the data has left the CPU cache before it is
 * written.
 */
const ALLOWANCE_BYTES = 3 * 1024 * 1024;
/**
 * If all connections together hold more than this, excluding the segments that they receive into, each connection's
 * allowance drops to REDUCED_ALLOWANCE_BYTES.
 */
const HIGH_WATER_BYTES = 256 * 1024 * 1024;
const REDUCED_ALLOWANCE_BYTES = 256 * 1024;
/** Packets may have 16 MiB. Those above this size, which is 1 MiB with checksums, share the following amount of memory. */
const LARGE_PACKET_BYTES = 1088 * 1024;
const MAX_LARGE_BYTES = 1024 * 1024 * 1024;

/** With more receiving connections than this, most of them wait for slow consumers. */
const MANY_RECEIVERS = 64;

/** The sizes of a pool's segments. */
export interface ReceiveSegmentSizes {
  readonly usualBytes: number;
  /** The size while there are many receivers, for packets that fit. */
  readonly amongManyBytes: number;
  /** The maximum number of free segments of each size that are kept while no connection receives data. */
  readonly keptSegments: number;
}

const DATANODE_SIZES: ReceiveSegmentSizes = {
  usualBytes: RECEIVE_SEGMENT_BYTES,
  amongManyBytes: RECEIVE_SEGMENT_BYTES,
  keptSegments: 256,
};

/** The pool of buffers that sockets receive into. A segment is reused once all its references are released. */
export class ReceiveSegmentPool {
  /** The memory for data to send. */
  readonly packets = new SendBufferPool();
  private readonly sizes: ReceiveSegmentSizes;
  /** By size. */
  private readonly free: ReadonlyMap<number, ReceiveSegment[]>;
  private lentBytes = 0;
  private receivers = 0;
  private freeLargeBytes: number;
  private readonly highWaterBytes: number;
  private readonly keptSegments: number;

  /** @param workers how many pools the datanode has. They divide its limits */
  constructor(workers = 1, sizes = DATANODE_SIZES) {
    this.sizes = sizes;
    this.free = new Map([sizes.usualBytes, sizes.amongManyBytes].map((bytes) => [bytes, []]));
    this.highWaterBytes = HIGH_WATER_BYTES / workers;
    this.freeLargeBytes = MAX_LARGE_BYTES / workers;
    this.keptSegments = Math.ceil(sizes.keptSegments / workers);
  }

  /** How much received data one connection may currently buffer for a slow disk or next datanode. */
  get allowanceBytes(): number {
    return this.lentBytes - this.receivers * this.sizes.usualBytes > this.highWaterBytes
      ? REDUCED_ALLOWANCE_BYTES
      : ALLOWANCE_BYTES;
  }

  /** Counts a receiving connection. Its current segment does not count as buffered data. */
  join(): void {
    this.receivers++;
  }

  leave(): void {
    this.receivers--;
    for (const free of this.free.values()) free.length = Math.min(free.length, this.maxFree);
  }

  /** False if a packet of this size must be refused, because other large ones are unfinished or wait for a disk. */
  hasRoomFor(packetBytes: number): boolean {
    return packetBytes <= LARGE_PACKET_BYTES || this.freeLargeBytes > 0;
  }

  /** Returns a segment that is retained once. If `bytes` is more than the usual size, a new segment is allocated. */
  take(bytes: number): ReceiveSegment {
    const { usualBytes, amongManyBytes } = this.sizes;
    const isSmall = this.receivers > MANY_RECEIVERS && bytes <= amongManyBytes;
    const size = isSmall ? amongManyBytes : Math.max(usualBytes, bytes);
    const segment = this.free.get(size)?.pop() ?? new ReceiveSegment(Buffer.allocUnsafeSlow(size), this);
    this.count(segment, 1);
    segment.retain();
    return segment;
  }

  /** Takes back a segment that nobody uses. */
  release(segment: ReceiveSegment): void {
    this.forget(segment);
    const free = this.free.get(segment.memory.length);
    if (free !== undefined && free.length < this.maxFree) free.push(segment);
  }

  /** Stops counting a segment as lent. */
  forget(segment: ReceiveSegment): void {
    this.count(segment, -1);
  }

  private count({ memory: { length } }: ReceiveSegment, sign: 1 | -1): void {
    this.lentBytes += sign * length;
    if (length > LARGE_PACKET_BYTES) this.freeLargeBytes -= sign * length;
  }

  /** PERF: many writers need their segments again soon. New ones cost page faults and full garbage collections. */
  private get maxFree(): number {
    const neededBytes = Math.min(this.receivers * ALLOWANCE_BYTES, this.highWaterBytes - this.lentBytes);
    return this.keptSegments + Math.max(0, Math.floor(neededBytes / this.sizes.usualBytes));
  }
}

export class ReceiveSegment {
  readonly memory: Buffer;
  private pool: ReceiveSegmentPool | null;
  private references: number;

  /** @param pool null for memory that is not pooled; the creator then holds one reference */
  constructor(memory: Buffer, pool: ReceiveSegmentPool | null) {
    this.memory = memory;
    this.pool = pool;
    this.references = pool === null ? 1 : 0;
  }

  retain(): void {
    this.references++;
  }

  release(): void {
    this.references--;
    assert(this.references >= 0, 'a segment was released more often than retained');
    if (this.references === 0) this.pool?.release(this);
  }

  /** Leaves the pool. The caller's reference is never released, so nothing that was received here is overwritten. */
  detach(): void {
    this.pool?.forget(this);
    this.pool = null;
  }

  /** True when only the caller uses the segment, so data that was already read may be overwritten. */
  get idle(): boolean {
    return this.references === 1;
  }
}
