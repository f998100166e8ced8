import { FailureError } from '@rfs/base/failure';
import { failure, type HdfsFailure } from '@rfs/protocol/exceptions';
import type { ExtendedBlockProto, LocatedBlockProto } from '@rfs/protocol/messages';
import { DataStreamer } from './data-streamer.js';
import type { StreamerOptions } from './options.js';
import { OutPacket, PacketMemory, type PacketShape, packetShape } from './out-packet.js';

export interface OutputStreamOptions extends StreamerOptions {
  readonly writePacketBytes: number;
  /** For a file in an encryption zone: encrypts its next bytes. */
  readonly encrypt?: ((bytes: Uint8Array) => Uint8Array) | undefined;
  /** When appending to a file: its last block, if that one is to be filled first. */
  readonly appendTo: LocatedBlockProto | undefined;
  /** When appending to a file: its last block, if a new block is to follow it. */
  readonly previous: ExtendedBlockProto | undefined;
  /**
   * Called once when writing has ended: the file is closed, still open at the namenode, or taken over by another
   * client.
   */
  readonly onDone: (end: 'closed' | 'left open' | 'lost') => void;
}

export interface SyncOptions {
  /** Tells the namenode the new length, so that everybody sees it. */
  readonly updateLength?: boolean;
  /** The next data begins a new block. */
  readonly endBlock?: boolean;
}

/** A large write is encrypted in pieces, so that it needs little memory and does not hold up the event loop. */
const ENCRYPTED_PIECE_BYTES = 256 * 1024;

/**
 * A file that is being written. The data is divided into packets, and their chunks get checksums. Packets are sent to
 * the pipeline of the current block while earlier ones are still being acknowledged.
 * dfs.client.write.max-packets-in-flight limits how many there may be. The methods must not run at the same time: wait
 * for each promise.
 */
export class DfsOutputStream {
  private readonly options: OutputStreamOptions;
  private readonly streamer: DataStreamer;
  private readonly shape: PacketShape;
  private readonly memory: PacketMemory;
  private current: OutPacket | undefined;
  private seqno = 0;
  /** Bytes written to the current block, whether flushed or not. */
  private bytesInBlock = 0;
  /**
   * Bytes of the current block that a flush has sent. If they end within a chunk, that part is sent again with the
   * following data.
   */
  private flushedInBlock = 0;
  private state: 'open' | 'closing' | 'closed' = 'open';

  constructor(options: OutputStreamOptions) {
    this.options = options;
    this.shape = packetShape(options.writePacketBytes, options.bytesPerChecksum);
    this.memory = new PacketMemory(this.shape);
    this.streamer = new DataStreamer(options, this.memory, options.appendTo, options.previous);
    this.bytesInBlock = options.appendTo?.b.numBytes ?? 0;
    this.flushedInBlock = this.bytesInBlock;
  }

  /**
   * Writes the bytes. The caller may reuse their memory when the promise is done. May also throw the error of an
   * earlier write.
   */
  async write(bytes: Uint8Array): Promise<void> {
    this.requireOpen();
    const { encrypt } = this.options;
    if (encrypt === undefined) return this.store(bytes);
    for (let at = 0; at < bytes.length; at += ENCRYPTED_PIECE_BYTES) {
      await this.store(encrypt(bytes.subarray(at, at + ENCRYPTED_PIECE_BYTES)));
    }
  }

  private async store(bytes: Uint8Array): Promise<void> {
    for (let at = 0; at < bytes.length; ) {
      this.current ??= this.nextPacket();
      const taken = this.current.fill(bytes, at);
      at += taken;
      this.bytesInBlock += taken;
      if (this.current.isFull) {
        await this.sendCurrent();
        if (this.bytesInBlock === this.options.blockSizeBytes) await this.endBlock();
      }
    }
  }

  /**
   * Waits until every datanode of the pipeline has all written data. New readers can then see it
   * (DFSOutputStream.hflush).
   */
  hflush(): Promise<void> {
    return this.flush(false, {});
  }

  /** Like hflush, but also waits until every datanode has synced the data to disk. */
  hsync(options: SyncOptions = {}): Promise<void> {
    return this.flush(true, options);
  }

  /** Completes the file. When the promise is done, the file is stored safely. Calling it again does nothing. */
  async close(): Promise<void> {
    if (this.state !== 'open') return;
    this.state = 'closing';
    try {
      if (this.hasNews) await this.sendCurrent();
      if (this.bytesInBlock > 0) await this.endBlock();
      await this.streamer.waitForAll();
      await this.streamer.complete();
      this.end('closed');
    } finally {
      this.end('left open');
    }
  }

  /** Stops writing. Nothing more is sent, and the file keeps the data that it has. */
  abort(): void {
    if (this.state === 'closed') return;
    this.streamer.fail(new FailureError(failure('IOException', `the writer of ${this.options.path} was aborted`)));
    this.end('left open');
  }

  /** The namenode has given the file to another client. */
  leaseLost(reason: HdfsFailure): void {
    this.streamer.fail(new FailureError(reason));
    this.end('lost');
  }

  private end(how: 'closed' | 'left open' | 'lost'): void {
    if (this.state === 'closed') return;
    this.state = 'closed';
    this.streamer.close();
    this.options.onDone(how);
  }

  private requireOpen(): void {
    this.streamer.check();
    if (this.state !== 'open') throw new FailureError(failure('IOException', `${this.options.path} is closed`));
  }

  /** True when the current packet has bytes that were not sent by a flush. */
  private get hasNews(): boolean {
    return this.current !== undefined && this.current.endInBlock > this.flushedInBlock;
  }

  private async flush(sync: boolean, { updateLength = false, endBlock = false }: SyncOptions): Promise<void> {
    this.requireOpen();
    const news = this.hasNews;
    if (endBlock && this.bytesInBlock > 0) {
      if (news) await this.sendCurrent();
      await this.endBlock(sync);
    } else if (news || (sync && this.bytesInBlock > 0)) {
      // There is no new data, but the old data may not be on disk yet. An empty packet asks for the sync.
      const packet = news ? this.current! : this.packetAt(this.bytesInBlock, 0, false);
      packet.sync = sync;
      const kept = news ? this.partialChunk(packet) : undefined;
      this.current = undefined;
      await this.send(packet);
      this.flushedInBlock = this.bytesInBlock;
      if (kept !== undefined) this.current = this.packetWith(kept);
    }
    await this.streamer.waitForAll();
    await this.streamer.persist(updateLength);
  }

  /**
   * The bytes of an incomplete chunk at the end of the packet, and their position. The next packet must send them
   * again.
   */
  private partialChunk(packet: OutPacket): { bytes: Buffer; offset: number } | undefined {
    const end = packet.endInBlock;
    const over = end % this.shape.bytesPerChecksum;
    if (over === 0 || end === this.options.blockSizeBytes) return undefined;
    const offset = Math.max(end - over, packet.offsetInBlock);
    return { bytes: Buffer.from(packet.tail(end - offset)), offset };
  }

  private packetWith({ bytes, offset }: { bytes: Buffer; offset: number }): OutPacket {
    const packet = this.packetAt(offset, this.capacityAt(offset), false);
    packet.fill(bytes, 0);
    return packet;
  }

  private nextPacket(): OutPacket {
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

  private packetAt(offset: number, capacity: number, last: boolean): OutPacket {
    return new OutPacket(this.memory.take(), this.shape, offset, capacity, last);
  }

  private async sendCurrent(): Promise<void> {
    const packet = this.current;
    this.current = undefined;
    if (packet !== undefined) await this.send(packet);
  }

  private send(packet: OutPacket): Promise<void> {
    packet.seqno = this.seqno++;
    return this.streamer.enqueue(packet);
  }

  /** Ends the current block with an empty packet. The next byte begins a new block. */
  private async endBlock(sync = false): Promise<void> {
    const packet = this.packetAt(this.bytesInBlock, 0, true);
    packet.sync = sync;
    this.current = undefined;
    this.bytesInBlock = 0;
    this.flushedInBlock = 0;
    await this.send(packet);
  }
}
