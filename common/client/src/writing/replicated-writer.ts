import type { ExtendedBlockProto } from '@rfs/protocol/messages';
import type { BlockWriter, BlockWriterOptions, SyncOptions } from './block-writer.js';
import { DataStreamer } from './data-streamer.js';
import { computePacketSize, OutgoingPacket, OutgoingPacketPool, type PacketSize } from './outgoing-packet.js';

/**
 * Writes a replicated file. The data is divided into packets, and their chunks get checksums. Packets are sent to the
 * pipeline of the current block while earlier ones are still being acknowledged. dfs.client.write.max-packets-in-flight
 * limits how many there may be.
 */
export class ReplicatedWriter implements BlockWriter {
  private readonly options: BlockWriterOptions;
  private readonly streamer: DataStreamer;
  private readonly shape: PacketSize;
  private readonly memory: OutgoingPacketPool;
  private current: OutgoingPacket | undefined;
  private seqno = 0;
  /** Bytes written to the current block, whether flushed or not. */
  private bytesInBlock = 0;
  /**
   * Bytes of the current block that a flush has sent. If they end within a chunk, that partial chunk is sent again with
   * the following data.
   */
  private flushedInBlock = 0;
  /** An hsync reaches only the current block. So after the first one, each block is synced when it ends. */
  private syncsBlocks: boolean;

  constructor(options: BlockWriterOptions) {
    this.options = options;
    this.syncsBlocks = options.syncBlocks;
    this.shape = computePacketSize(
      Math.min(options.writePacketBytes, options.blockSizeBytes),
      options.bytesPerChecksum,
    );
    this.memory = new OutgoingPacketPool(this.shape);
    this.streamer = new DataStreamer(options, this.memory, options.appendTo, options.previous);
    this.bytesInBlock = options.appendTo?.b.numBytes ?? 0;
    this.flushedInBlock = this.bytesInBlock;
  }

  async write(bytes: Uint8Array): Promise<void> {
    for (let at = 0; at < bytes.length;) {
      if (this.isBlockFull) await this.endBlock();
      this.current ??= this.nextPacket();
      const taken = this.current.fill(bytes, at);
      at += taken;
      this.bytesInBlock += taken;
      if (this.current.isFull) await this.sendCurrent();
    }
  }

  async finish(): Promise<ExtendedBlockProto | undefined> {
    if (this.hasUnflushedBytes) await this.sendCurrent();
    if (this.bytesInBlock > 0) await this.endBlock();
    await this.streamer.waitForAll();
    return this.streamer.lastBlock;
  }

  check(): void {
    this.streamer.check();
  }

  fail(error: Error): void {
    this.streamer.fail(error);
  }

  close(): void {
    this.streamer.close();
    this.memory.release();
  }

  /** A full block stays open, so that an hsync still reaches it. Hadoop's client ends it at once, and then syncs nothing. */
  private get isBlockFull(): boolean {
    return this.bytesInBlock === this.options.blockSizeBytes;
  }

  /** True when the current packet has bytes that were not sent by a flush. */
  private get hasUnflushedBytes(): boolean {
    return this.current !== undefined && this.current.endInBlock > this.flushedInBlock;
  }

  async flush(sync: boolean, { updateLength = false, endBlock = false, signal }: SyncOptions): Promise<void> {
    const hasUnflushed = this.hasUnflushedBytes;
    this.syncsBlocks ||= sync;
    if ((endBlock && this.bytesInBlock > 0) || (sync && this.isBlockFull)) {
      if (hasUnflushed) await this.sendCurrent();
      await this.endBlock();
    } else if (hasUnflushed || (sync && this.bytesInBlock > 0)) {
      // There is no new data, but the old data may not be on disk yet. An empty packet requests the sync.
      const packet = hasUnflushed ? this.current! : this.packetAt(this.bytesInBlock, 0, false);
      packet.sync = sync;
      const kept = hasUnflushed ? this.partialChunk(packet) : undefined;
      this.current = undefined;
      await this.send(packet);
      this.flushedInBlock = this.bytesInBlock;
      if (kept !== undefined) this.current = this.packetWith(kept);
    }
    await this.streamer.waitForAll();
    await this.streamer.persist(updateLength, signal);
  }

  /**
   * The bytes of an incomplete chunk at the end of the packet, and their position. The next packet must send them
   * again.
   */
  private partialChunk(packet: OutgoingPacket): { bytes: Buffer; offset: number } | undefined {
    const end = packet.endInBlock;
    const over = end % this.shape.bytesPerChecksum;
    if (over === 0 || end === this.options.blockSizeBytes) return undefined;
    const offset = Math.max(end - over, packet.offsetInBlock);
    return { bytes: Buffer.from(packet.tail(end - offset)), offset };
  }

  private packetWith({ bytes, offset }: { bytes: Buffer; offset: number }): OutgoingPacket {
    const packet = this.packetAt(offset, this.capacityAt(offset), false);
    packet.fill(bytes, 0);
    return packet;
  }

  private nextPacket(): OutgoingPacket {
    return this.packetAt(this.bytesInBlock, this.capacityAt(this.bytesInBlock), false);
  }

  /**
   * How many bytes a packet that starts at `offset` of the block may have: whole chunks, up to the end of the block.
   * After an append, the first packet may start within a chunk. Then it only completes that chunk.
   */
  private capacityAt(offset: number): number {
    const { bytesPerChecksum, chunks } = this.shape;
    const over = offset % bytesPerChecksum;
    const room = this.options.blockSizeBytes - offset;
    return Math.min(over === 0 ? bytesPerChecksum * chunks : bytesPerChecksum - over, room);
  }

  private packetAt(offset: number, capacity: number, last: boolean): OutgoingPacket {
    return new OutgoingPacket(this.memory.take(), this.shape, offset, capacity, last);
  }

  private async sendCurrent(): Promise<void> {
    const packet = this.current;
    this.current = undefined;
    if (packet !== undefined) await this.send(packet);
  }

  private send(packet: OutgoingPacket): Promise<void> {
    packet.seqno = this.seqno++;
    return this.streamer.enqueue(packet);
  }

  /** Ends the current block with an empty packet. The next byte begins a new block. */
  private async endBlock(): Promise<void> {
    const packet = this.packetAt(this.bytesInBlock, 0, true);
    packet.sync = this.syncsBlocks;
    this.current = undefined;
    this.bytesInBlock = 0;
    this.flushedInBlock = 0;
    await this.send(packet);
  }
}
