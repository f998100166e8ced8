import { writePacketHead } from '@rfs/protocol/transfer';
import {
  type ChecksumFormat,
  ChecksumType,
  type ReadableReplica,
  type ReplicaContent,
  sumsLength,
} from '../../store/index.js';
import type { Connection } from '../wire/connection.js';
import { readVerified, readVerifiedNow, sumsToRead } from './verified-read.js';

/** The length of a packet's head. Our packets never request a sync, so it is always the same. */
const HEAD_BYTES = 31;
/** The space before the first packet for the answer to the request. */
const OPENING_BYTES = 64;
/** The data size of the first packet. It is small, so that short reads are answered quickly. */
const FIRST_PACKET_BYTES = 64 * 1024;
/** The size of later packets doubles up to this. The processor's cache still holds the data when it is verified. */
const LARGEST_PACKET_BYTES = 512 * 1024;
/** How many packets are read or sent at the same time. */
const SLOTS = 3;
/** With more transfers than this, most of them wait for slow readers. Then each transfer uses less memory. */
const MANY_TRANSFERS = 64;
const LARGEST_AMONG_MANY_BYTES = 128 * 1024;
const SLOTS_AMONG_MANY = 2;
/** After this much data, other connections get their turn. */
const TURN_BYTES = 1024 * 1024;
/** The same for all transfers together. Sending this much takes a few milliseconds. */
const SHARED_TURN_BYTES = 8 * TURN_BYTES;
const NOTHING = new Uint8Array(0);

/** The part of a replica to send, in whole chunks. */
export interface SendRange {
  readonly startBytes: number;
  readonly endBytes: number;
  /** True when no recovery can cut off a part of it. */
  readonly isSteady: boolean;
}

/**
 * The range of whole chunks that covers `length` bytes from `offset` on (-1 means up to the end). It only includes
 * bytes that cannot change. Null when the replica is too short.
 */
export function rangeOf(replica: ReadableReplica, offset: number, length: number): SendRange | null {
  const { endBytes, steadyBytes, format } = replica;
  const wantedEnd = length < 0 ? endBytes : offset + length;
  if (offset < 0 || offset > wantedEnd || wantedEnd > endBytes) return null;
  const chunk = format.bytesPerChecksum;
  const rangeEnd = Math.min(Math.max(wantedEnd, steadyBytes), Math.ceil(wantedEnd / chunk) * chunk);
  return { startBytes: offset - (offset % chunk), endBytes: rangeEnd, isSteady: rangeEnd <= steadyBytes };
}

/** The format of the checksums that are sent with the data. */
export function sentFormat(format: ChecksumFormat, withSums: boolean): ChecksumFormat {
  return withSums ? format : { type: ChecksumType.NULL, bytesPerChecksum: format.bytesPerChecksum };
}

/**
 * Sends a part of a replica as packets (BlockSender). All data is verified against its checksums first. As long as
 * the data is in memory, one packet after another is read, verified and sent. When it must come from the disk, the next
 * packets are read while one is sent.
 */
export class BlockSender {
  private readonly replica: ReplicaContent;
  private readonly connection: Connection;
  private readonly range: SendRange;
  private readonly withSums: boolean;
  private readonly throttle: ((bytes: number) => Promise<void>) | null;
  /** True when verified data may go from the file to the socket without a copy. */
  private readonly mayUseFile: boolean;
  private readonly slotCount: number;
  /** The most data that a slot can hold. */
  private readonly slotBytes: number;
  private readonly turnBytes: number;
  private readonly slots: Slot[] = [];
  private packetBytes: number;
  /** The position of the next data to read. */
  private position: number;
  private seqno = 0;
  private writes = 0;
  /** How many of the writes the kernel has accepted. */
  private accepted = 0;
  private failure: Error | null = null;
  private wake: (() => void) | null = null;

  /**
   * @param withSums false when the receiver wants no checksums. The data is verified here anyway
   * @param transfers the number of transfers that are running
   */
  constructor(
    replica: ReplicaContent,
    connection: Connection,
    range: SendRange,
    withSums: boolean,
    throttle: ((bytes: number) => Promise<void>) | null,
    transfers = 0,
  ) {
    this.replica = replica;
    this.connection = connection;
    this.range = range;
    this.withSums = withSums;
    this.throttle = throttle;
    // docs/decisions/datanodes/cost-of-a-byte.md has the reason for each condition.
    this.mayUseFile = range.isSteady && withSums && replica.meta !== null && throttle === null;
    const many = transfers > MANY_TRANSFERS;
    this.slotCount = many ? SLOTS_AMONG_MANY : SLOTS;
    const largest = many ? LARGEST_AMONG_MANY_BYTES : LARGEST_PACKET_BYTES;
    // With few different sizes, the memory fits other transfers too.
    let bytes = FIRST_PACKET_BYTES;
    while (bytes < largest && bytes < range.endBytes - range.startBytes) bytes *= 2;
    this.slotBytes = wholeChunks(bytes, replica.format);
    this.packetBytes = wholeChunks(FIRST_PACKET_BYTES, replica.format);
    this.turnBytes = Math.min(TURN_BYTES, SHARED_TURN_BYTES / Math.max(1, transfers));
    this.position = range.startBytes;
  }

  /**
   * Resolves when the kernel has accepted everything. Rejects with CorruptReplica, ConnectionLost or the disk's error.
   * @param opening up to 64 bytes that are sent together with the first packet
   */
  async send(opening: Uint8Array = NOTHING): Promise<void> {
    const { endBytes } = this.range;
    const { network, pool } = this.connection.context;
    const ahead: Slot[] = [];
    let before: Uint8Array = opening;
    let turnBytes = 0;
    try {
      do {
        const early = ahead.shift();
        const slot = early ?? this.begin(this.freeSlot() ?? (await this.nextFreeSlot()));
        if (slot.reading !== null) {
          while (this.position < endBytes) {
            const next = this.freeSlot();
            if (next === null) break;
            ahead.push(this.begin(next));
          }
          await slot.reading;
        }
        if (this.throttle !== null) await this.throttle(slot.dataLength);
        // Only pages that were verified just now are still in memory, so that the kernel needs no disk.
        const fromFile = this.mayUseFile && early === undefined && slot.reading === null;
        this.write(slot, before, fromFile);
        // The kernel has enough to do. More packets would only wait here, and would have to be copied.
        if (fromFile && !this.isFree(slot)) await this.until(this.writes);
        before = NOTHING;
        turnBytes += slot.dataLength;
        if (turnBytes >= this.turnBytes) {
          turnBytes = 0;
          await network.endOfTurn();
        }
      } while (this.position < endBytes || ahead.length > 0);
      if (this.slots.some((slot) => !this.isFree(slot))) await this.until(this.writes);
      for (const { memory } of this.slots) pool.packets.give(memory);
    } finally {
      await Promise.allSettled(ahead.map(({ reading }) => reading));
    }
  }

  private isFree(slot: Slot): boolean {
    return slot.usedUntil <= this.accepted;
  }

  /** Null when all slots are in use. */
  private freeSlot(): Slot | null {
    for (const slot of this.slots) if (this.isFree(slot)) return slot;
    if (this.slots.length === this.slotCount) return null;
    const { format } = this.replica;
    const dataAt = OPENING_BYTES + HEAD_BYTES + sumsLength(format, this.slotBytes);
    const memory = this.connection.context.pool.packets.take(dataAt + this.slotBytes + HEAD_BYTES);
    const slot = new Slot(memory, dataAt, format);
    this.slots.push(slot);
    return slot;
  }

  private async nextFreeSlot(): Promise<Slot> {
    await this.until(Math.min(...this.slots.map(({ usedUntil }) => usedUntil)));
    return this.freeSlot()!;
  }

  /** Begins to read the next packet into the slot. */
  private begin(slot: Slot): Slot {
    const length = Math.min(this.packetBytes, this.range.endBytes - this.position);
    slot.read(this.replica, this.position, length);
    this.position += length;
    this.packetBytes = Math.min(this.slotBytes, this.packetBytes * 2);
    return slot;
  }

  /** @param fromFile true to let the kernel take the data from the file. What it does not accept at once is copied */
  private write(slot: Slot, opening: Uint8Array, fromFile: boolean): void {
    if (this.failure !== null) throw this.failure;
    const isEnd = slot.endBytes === this.range.endBytes;
    const bytes = slot.packet(this.seqno++, this.withSums, opening, isEnd);
    const { position, dataLength } = slot;
    const { descriptor } = this.replica.data;
    const sent =
      fromFile && !isEnd
        ? this.connection.sendFile(bytes.subarray(0, -dataLength), descriptor, position, dataLength)
        : 0;
    slot.usedUntil = 0;
    if (sent === bytes.length) return;
    this.writes++;
    if (!this.connection.send(sent === 0 ? bytes : bytes.subarray(sent), this.written)) slot.usedUntil = this.writes;
  }

  private readonly written = (error: Error | null): void => {
    this.accepted++;
    this.failure ??= error;
    this.wake?.();
  };

  /** Resolves when the kernel has accepted this many writes. */
  private async until(writes: number): Promise<void> {
    while (this.accepted < writes && this.failure === null) {
      await new Promise<void>((resolve) => {
        this.wake = resolve;
      });
    }
    if (this.failure !== null) throw this.failure;
  }
}

/** The length of as many whole chunks as fit into `bytes`, but at least one. */
export function wholeChunks(bytes: number, { bytesPerChecksum }: ChecksumFormat): number {
  return Math.max(1, Math.floor(bytes / bytesPerChecksum)) * bytesPerChecksum;
}

/**
 * The memory for one packet. Head, checksums and data are in one piece, together with what comes before the first packet
 * and after the last one. So one write sends them without copying.
 */
class Slot {
  readonly memory: Buffer;
  /** The number of the write that uses the memory. It is infinite until there is one. */
  usedUntil = 0;
  /** Null when the data is there already. */
  reading: Promise<void> | null = null;
  position = 0;
  dataLength = 0;
  private readonly format: ChecksumFormat;
  private readonly dataAt: number;
  private sumsBytes = 0;

  /** @param dataAt where the data begins. The head and the checksums end there */
  constructor(memory: Buffer, dataAt: number, format: ChecksumFormat) {
    this.memory = memory;
    this.dataAt = dataAt;
    this.format = format;
  }

  /** The position in the replica after the data. */
  get endBytes(): number {
    return this.position + this.dataLength;
  }

  /** Reads the data at `position` into the slot and verifies it. `reading` tells when this is done. */
  read(replica: ReplicaContent, position: number, length: number): void {
    const { memory, dataAt } = this;
    this.usedUntil = Number.POSITIVE_INFINITY;
    this.position = position;
    this.dataLength = length;
    this.sumsBytes = sumsToRead(replica, this.format, length);
    const data = memory.subarray(dataAt, dataAt + length);
    const sums = memory.subarray(dataAt - this.sumsBytes, dataAt);
    const isThere = length === 0 || readVerifiedNow(replica, position, data, sums);
    this.reading = isThere ? null : readVerified(replica, position, data, sums);
    // This promise is awaited later. Until then, a failure must not count as an unhandled rejection.
    this.reading?.catch(() => undefined);
  }

  /**
   * The packet, ready to send.
   * @param opening comes before it
   * @param isEnd true when the empty packet that ends a transfer comes after it
   */
  packet(seqno: number, withSums: boolean, opening: Uint8Array, isEnd: boolean): Uint8Array {
    const { memory, dataAt, position, dataLength, endBytes } = this;
    const sumsBytes = withSums ? this.sumsBytes : 0;
    let start = dataAt;
    if (dataLength > 0) {
      start -= sumsBytes + HEAD_BYTES;
      writePacketHead(memory, start, seqno, position, sumsBytes, dataLength, false, false);
    }
    start -= opening.length;
    memory.set(opening, start);
    let end = dataAt + dataLength;
    if (isEnd) end = writePacketHead(memory, end, dataLength > 0 ? seqno + 1 : seqno, endBytes, 0, 0, true, false);
    return memory.subarray(start, end);
  }
}
