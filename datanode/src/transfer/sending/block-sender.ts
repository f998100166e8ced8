import { minOf } from '@rfs/base/collections';
import { Step } from '@rfs/base/slow-operations';
import type { CachingStrategyProto } from '@rfs/protocol/messages';
import type { DataConnection } from '@rfs/protocol/transfer';
import { type ChecksumFormat, ChecksumType, type ReadableReplica } from '../../store/index.js';
import type { ClientTrafficShare } from '../fair-share.js';
import type { DataTransferDeps } from '../service.js';
import type { TransferTimer } from '../transfer-timer.js';
import { PacketBuffer } from './packet-buffer.js';
import { Readahead } from './readahead.js';

/** The data size of the first packet. It is small, so that short reads complete quickly. */
const FIRST_PACKET_BYTES = 64 * 1024;
/** The size of later packets doubles up to this. The CPU cache still holds the data when it is verified. */
const LARGEST_PACKET_BYTES = 512 * 1024;
/** How many packets are read or sent at the same time. */
const SLOTS = 3;
/** With more transfers than this, most of them wait for slow readers. Then each transfer uses less memory. */
const MANY_TRANSFERS = 64;
const LARGEST_AMONG_MANY_BYTES = 128 * 1024;
const SLOTS_AMONG_MANY = 2;
const NOTHING = new Uint8Array(0);

/** The range of a replica to send, in whole chunks. */
export interface SendRange {
  readonly startBytes: number;
  readonly endBytes: number;
  /** True if no recovery can truncate the range. */
  readonly isSteady: boolean;
}

/**
 * The range of whole chunks that covers `length` bytes from `offset` on (-1 means up to the end). It only includes
 * bytes that cannot change. Null when the replica is too short.
 */
export function chunkAlignedRange(replica: ReadableReplica, offset: number, length: number): SendRange | null {
  const { endBytes, steadyBytes, format } = replica;
  const wantedEnd = length < 0 ? endBytes : offset + length;
  if (offset < 0 || offset > wantedEnd || wantedEnd > endBytes) return null;
  const chunk = format.bytesPerChecksum;
  const rangeEnd = Math.min(Math.max(wantedEnd, steadyBytes), Math.ceil(wantedEnd / chunk) * chunk);
  return { startBytes: offset - (offset % chunk), endBytes: rangeEnd, isSteady: rangeEnd <= steadyBytes };
}

/** The format of the checksums that are sent with the data. */
export function checksumFormatToSend(format: ChecksumFormat, withChecksums: boolean): ChecksumFormat {
  return withChecksums ? format : { type: ChecksumType.NULL, bytesPerChecksum: format.bytesPerChecksum };
}

export interface BlockSenderOptions {
  readonly replica: ReadableReplica;
  readonly range: SendRange;
  readonly connection: DataConnection;
  /** Is released at the end of `send`. */
  readonly share: ClientTrafficShare;
  /** False when the receiver wants no checksums. The data is verified here anyway. */
  readonly withChecksums?: boolean;
  readonly strategy?: CachingStrategyProto | undefined;
  /** Resolves when this many bytes may be sent. */
  readonly throttle?: (bytes: number) => Promise<void>;
  /** Must be in the step `client`. */
  readonly timer?: TransferTimer;
}

/**
 * Sends a range of a replica as packets (BlockSender). All data is verified against its checksums first. As long as the
 * data is in memory, one packet after another is read, verified and sent. When it must come from the disk, the next
 * packets are read while one is sent.
 */
export class BlockSender {
  private readonly replica: ReadableReplica;
  private readonly connection: DataConnection;
  private readonly range: SendRange;
  private readonly withChecksums: boolean;
  private readonly throttle: BlockSenderOptions['throttle'];
  private readonly readahead: Readahead;
  private readonly timer: TransferTimer | undefined;
  /**
   * The scratch buffer for verifying data that is then sent with sendfile; null if sendfile must not be used. All
   * transfers share its memory, so that it stays in the CPU cache.
   */
  private readonly passing: PacketBuffer | null;
  private readonly slotCount: number;
  /** The most data that a slot can hold. */
  private readonly slotBytes: number;
  private readonly share: ClientTrafficShare;
  private readonly slots: PacketBuffer[] = [];
  private packetBytes: number;
  /** The position of the next data to read. */
  private position: number;
  private sentBytes = 0;
  private seqno = 0;
  private writes = 0;
  /** How many of the writes the kernel has accepted. */
  private accepted = 0;
  private failure: Error | null = null;
  private wake: (() => void) | null = null;

  constructor(service: DataTransferDeps, options: BlockSenderOptions) {
    const { replica, range, connection, share, withChecksums = true, strategy, throttle } = options;
    this.replica = replica;
    this.connection = connection;
    this.range = range;
    this.withChecksums = withChecksums;
    this.throttle = throttle;
    this.timer = options.timer;
    this.readahead = new Readahead(service, replica, range, { client: share.client, strategy, connection });
    const many = service.counters.active > MANY_TRANSFERS;
    this.slotCount = many ? SLOTS_AMONG_MANY : SLOTS;
    const largest = many ? LARGEST_AMONG_MANY_BYTES : LARGEST_PACKET_BYTES;
    // Using few distinct sizes lets other transfers reuse the buffers.
    let bytes = FIRST_PACKET_BYTES;
    while (bytes < largest && bytes < range.endBytes - range.startBytes) bytes *= 2;
    this.slotBytes = roundDownToChunks(bytes, replica.format);
    this.packetBytes = roundDownToChunks(FIRST_PACKET_BYTES, replica.format);
    this.share = share;
    this.position = range.startBytes;
    // docs/contributing/datanode.md#the-data-path has the reason for each condition.
    const mayUseFile =
      range.isSteady && withChecksums && replica.meta !== null && throttle === undefined && !this.readahead.dropsBehind;
    const { packets } = connection.context.pool;
    this.passing = mayUseFile
      ? new PacketBuffer(replica.format, this.slotBytes, (length) => packets.passing(length))
      : null;
  }

  /**
   * Resolves when the kernel has accepted everything. Rejects with CorruptReplica, ConnectionLost or the disk's error.
   * @param opening up to 64 bytes that are sent together with the first packet
   */
  async send(opening: Uint8Array = NOTHING): Promise<void> {
    const { startBytes, endBytes } = this.range;
    const { pool } = this.connection.context;
    const ahead: PacketBuffer[] = [];
    let before: Uint8Array = opening;
    try {
      do {
        const slice = this.share.wait(Math.min(this.packetBytes, endBytes - startBytes - this.sentBytes));
        if (slice !== undefined) {
          if (this.share.isLimited) this.timer?.enter(Step.bandwidthLimit);
          await slice;
          this.timer?.enter(Step.client);
        }
        if (ahead.length === 0 && this.sendFromFile(before)) {
          // The socket buffer is full. More packets would only queue here and would have to be copied.
          if (this.isSending) await this.until(this.writes);
        } else {
          const slot = ahead.shift() ?? this.begin(this.freeSlot() ?? (await this.nextFreeSlot()));
          if (slot.reading !== null) {
            this.beginNext(ahead);
            this.timer?.enter(Step.disk);
            await slot.reading;
            this.timer?.enter(Step.client);
            this.timer?.endInterval();
          }
          if (this.throttle !== undefined) await this.throttle(slot.dataLength);
          this.write(slot, this.packetOf(slot, before));
        }
        before = NOTHING;
        this.readahead.advance(startBytes + this.sentBytes);
      } while (this.position < endBytes || ahead.length > 0);
      if (this.isSending) await this.until(this.writes);
      for (const { memory } of this.slots) pool.packets.give(memory);
    } finally {
      this.share.leave();
      await Promise.allSettled(ahead.map(({ reading }) => reading));
      await this.readahead.close();
    }
  }

  /** False until the first packet, and with it the opening, is sent. */
  get hasBegun(): boolean {
    return this.seqno > 0;
  }

  private get isSending(): boolean {
    for (const slot of this.slots) if (!this.isFree(slot)) return true;
    return false;
  }

  private isFree(slot: PacketBuffer): boolean {
    return slot.usedUntil <= this.accepted;
  }

  /** Null when all slots are in use. */
  private freeSlot(): PacketBuffer | null {
    for (const slot of this.slots) if (this.isFree(slot)) return slot;
    if (this.slots.length === this.slotCount) return null;
    const { packets } = this.connection.context.pool;
    const slot = new PacketBuffer(this.replica.format, this.slotBytes, (length) => packets.take(length));
    this.slots.push(slot);
    return slot;
  }

  private async nextFreeSlot(): Promise<PacketBuffer> {
    await this.until(minOf(this.slots.map(({ usedUntil }) => usedUntil)));
    return this.freeSlot()!;
  }

  /** Begins to read the next packet into the slot. */
  private begin(slot: PacketBuffer): PacketBuffer {
    slot.read(this.replica, this.position, this.nextBytes, this.readahead);
    this.moveBehind(slot);
    return slot;
  }

  private get nextBytes(): number {
    return Math.min(this.packetBytes, this.range.endBytes - this.position);
  }

  /** Begins to read the following packets, as long as they need no further window of the readahead. */
  private beginNext(ahead: PacketBuffer[]): void {
    while (this.nextBytes > 0 && this.readahead.covers(this.position + this.nextBytes)) {
      const next = this.freeSlot();
      if (next === null) return;
      ahead.push(this.begin(next));
    }
  }

  private moveBehind(slot: PacketBuffer): void {
    this.position = slot.endBytes;
    this.packetBytes = Math.min(this.slotBytes, this.packetBytes * 2);
  }

  /**
   * Verifies the next packet and sends its data with sendfile. Whatever the kernel does not accept immediately is
   * copied. Returns false without sending if the packet is the last one, is compressed or is not in the page cache.
   */
  private sendFromFile(opening: Uint8Array): boolean {
    const { passing, position, packetBytes, replica } = this;
    const { descriptor } = replica.data;
    if (passing === null || descriptor === null || position + packetBytes >= this.range.endBytes) return false;
    if (this.isSending || !passing.readNow(replica, position, packetBytes)) return false;
    this.moveBehind(passing);
    const bytes = this.packetOf(passing, opening);
    const head = bytes.subarray(0, -packetBytes);
    const sent = this.connection.sendFile(head, descriptor, position, packetBytes);
    if (sent === bytes.length) return true;
    const slot = this.freeSlot()!;
    slot.memory.set(bytes.subarray(sent));
    this.write(slot, slot.memory.subarray(0, bytes.length - sent));
    return true;
  }

  private packetOf(slot: PacketBuffer, opening: Uint8Array): Uint8Array {
    if (this.failure !== null) throw this.failure;
    this.sentBytes += slot.dataLength;
    return slot.packet(this.seqno++, this.withChecksums, opening, slot.endBytes === this.range.endBytes);
  }

  /** @param bytes a slice of the slot's memory */
  private write(slot: PacketBuffer, bytes: Uint8Array): void {
    this.writes++;
    slot.usedUntil = this.connection.send(bytes, this.written) ? 0 : this.writes;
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
export function roundDownToChunks(bytes: number, { bytesPerChecksum }: ChecksumFormat): number {
  return Math.max(1, Math.floor(bytes / bytesPerChecksum)) * bytesPerChecksum;
}
