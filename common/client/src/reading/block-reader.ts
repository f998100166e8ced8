import { MalformedBytes } from '@rfs/base/bytes';
import { RingBuffer } from '@rfs/base/collections';
import type { Span } from '@rfs/base/tracing';
import {
  BlockOpResponseProto,
  type ChecksumProto,
  ChecksumTypeProto,
  ClientReadStatusProto,
  type DatanodeIDProto,
  enumName,
  type LocatedBlockProto,
  OpReadBlockProto,
  Status,
} from '@rfs/protocol/messages';
import { type DataConnection, Op, type Packet, traceInfoOf } from '@rfs/protocol/transfer';
import { findCorruptChunk } from './checksums.js';
import type { DatanodeReadConnections } from './connections.js';
import { ReplicaReadError } from './errors.js';

/** The default for how many bytes may wait for the reader. */
export const READ_AHEAD_BYTES = 2 * 1024 * 1024;

export interface BlockRange {
  readonly block: LocatedBlockProto;
  /** The position of the first byte in the block. */
  readonly offset: number;
  readonly lengthBytes: number;
  readonly clientName: string;
  readonly verify: boolean;
  /** See `rfsRefusesNewerStamp` in OpReadBlockProto. */
  readonly refusesNewerStamp?: boolean;
  /** How many verified bytes may wait for the reader. Above this, receiving stops until half of it is left. */
  readonly readAheadBytes: number;
  /** Undefined when the read is not traced. */
  readonly span: Span | undefined;
}

/** Verified bytes of the range, with a reference to their packet. */
interface Piece {
  bytes: Uint8Array;
  readonly packet: Packet;
}

/**
 * Reads a range of one replica from one datanode and verifies every chunk (BlockReaderRemote). The datanode starts at
 * the beginning of the chunk that contains the start of the range. The bytes before the range are dropped.
 *
 * The bytes are returned in the memory into which they were received. Only the next call of `next` or `nextBytes` allows
 * that memory to be reused. Closing does not, because the caller may have been interrupted while it used the bytes.
 */
export class BlockReader {
  private readonly range: BlockRange;
  private readonly node: DatanodeIDProto;
  private readonly connections: DatanodeReadConnections;
  private readonly connection: DataConnection;
  private readonly unwatch: () => void;
  private readonly pieces = new RingBuffer<Piece>();
  /** The packets of the bytes that the latest call has returned. */
  private readonly lent: Packet[] = [];
  private waitingBytes = 0;
  private paused = false;
  private state: 'requested' | 'streaming' | 'done' | 'failed' = 'requested';
  private problem: ReplicaReadError | undefined;
  private wake: (() => void) | undefined;
  private checksumType: ChecksumTypeProto = ChecksumTypeProto.CHECKSUM_NULL;
  private bytesPerChecksum = 0;
  /** The position in the block where the next packet must begin. */
  private position = 0;

  private constructor(
    range: BlockRange,
    node: DatanodeIDProto,
    connections: DatanodeReadConnections,
    connection: DataConnection,
  ) {
    this.range = range;
    this.node = node;
    this.connections = connections;
    this.connection = connection;
    this.unwatch = connection.whenLost(({ message }) => this.fail('lost', message));
    this.request();
    connection.pull(() => this.receive());
  }

  /**
   * Requests the range from `node` and waits until it accepts. Throws ReplicaReadError.
   * @param signal closes the reader, even while it waits for the datanode's response
   */
  static async open(
    range: BlockRange,
    node: DatanodeIDProto,
    connections: DatanodeReadConnections,
    signal?: AbortSignal,
  ): Promise<BlockReader> {
    for (;;) {
      const { connection, reused } = await connections.take(node, range.block.blockToken, signal);
      const reader = new BlockReader(range, node, connections, connection);
      if (signal?.aborted) reader.close();
      signal?.addEventListener('abort', () => reader.close());
      await reader.settled(() => reader.state !== 'requested');
      const { problem } = reader;
      if (problem === undefined) return reader;
      reader.close();
      // The datanode may have closed an idle connection at any moment. That does not mean that the replica has a
      // problem.
      if (!reused || problem.kind !== 'lost' || signal?.aborted) throw problem;
    }
  }

  /** The kind of checksums that the replica has. */
  get checksum(): ChecksumProto {
    return { type: this.checksumType, bytesPerChecksum: this.bytesPerChecksum };
  }

  /** True if `next` would neither wait nor throw. */
  get isReady(): boolean {
    return this.pieces.length > 0 || this.state === 'done';
  }

  /** The next bytes of the range, in order; undefined at the end. Throws ReplicaReadError. */
  next(): Promise<Uint8Array | undefined> {
    this.reclaim();
    return this.take(Number.POSITIVE_INFINITY);
  }

  /** Exactly the next `lengthBytes` bytes of the range, in pieces. Throws ReplicaReadError. */
  async nextBytes(lengthBytes: number): Promise<Uint8Array[]> {
    this.reclaim();
    const pieces: Uint8Array[] = [];
    for (let left = lengthBytes; left > 0;) {
      const piece = await this.take(left);
      if (piece === undefined) throw new ReplicaReadError('lost', `the replica ends at byte ${this.position}`);
      pieces.push(piece);
      left -= piece.length;
    }
    // Read the end marker, so that the connection can be reused.
    if (this.pieces.length === 0 && this.position >= this.end) await this.take(0);
    return pieces;
  }

  /** Stops reading, in any state. The datanode then stops sending. Bytes that were returned last stay valid. */
  close(): void {
    // PERF: an error has a stack trace, and a reader that has returned everything needs none.
    if (this.state !== 'done' || this.pieces.length > 0) this.fail('lost', 'closed by the reader');
    while (this.pieces.length > 0) this.pieces.shift()!.packet.release();
    for (const packet of this.lent.splice(0)) packet.detach();
  }

  /** The position in the block where the range ends. */
  private get end(): number {
    return this.range.offset + this.range.lengthBytes;
  }

  private reclaim(): void {
    while (this.lent.length > 0) this.lent.pop()!.release();
  }

  private async take(maxBytes: number): Promise<Uint8Array | undefined> {
    if (this.pieces.length === 0) await this.settled(() => this.pieces.length > 0 || this.state !== 'streaming');
    const piece = this.pieces.peek();
    if (piece === undefined) {
      if (this.problem !== undefined) throw this.problem;
      return undefined;
    }
    let { bytes } = piece;
    if (bytes.length <= maxBytes) this.pieces.shift();
    else {
      piece.bytes = bytes.subarray(maxBytes);
      bytes = bytes.subarray(0, maxBytes);
      piece.packet.retain();
    }
    this.lent.push(piece.packet);
    this.waitingBytes -= bytes.length;
    if (this.paused && this.waitingBytes < this.range.readAheadBytes / 2) {
      this.paused = false;
      this.connection.resume();
    }
    return bytes;
  }

  /** Throws MalformedBytes, which ends the connection. */
  private receive(): void {
    if (this.state === 'requested') this.readResponse();
    while (this.state === 'streaming') {
      const packet = this.connection.inbound.nextPacket();
      if (packet === null) break;
      try {
        this.accept(packet);
      } finally {
        packet.release();
      }
    }
    if (this.waitingBytes > this.range.readAheadBytes && this.state === 'streaming' && !this.paused) {
      this.paused = true;
      this.connection.pause();
    }
    this.signal();
  }

  private request(): void {
    const { block, offset, lengthBytes, clientName, verify, span } = this.range;
    this.connection.sendOp(Op.READ_BLOCK, OpReadBlockProto, {
      header: { baseHeader: { block: block.b, token: block.blockToken, traceInfo: traceInfoOf(span) }, clientName },
      offset,
      len: lengthBytes,
      sendChecksums: verify,
      rfsRefusesNewerStamp: this.range.refusesNewerStamp,
    });
  }

  private readResponse(): void {
    const response = this.connection.inbound.nextMessage(BlockOpResponseProto);
    if (response === null) return;
    if (response.status !== Status.SUCCESS) {
      const name = enumName(Status, response.status);
      this.fail(refusalKind(response), `${name}: ${response.message ?? 'no reason given'}`);
      return;
    }
    const info = response.readOpChecksumInfo;
    if (info === undefined) throw new MalformedBytes('the response to a read has no checksum info');
    if (info.chunkOffset > this.range.offset)
      throw new MalformedBytes(`the response begins at offset ${info.chunkOffset}, after ${this.range.offset}`);
    this.checksumType = info.checksum.type;
    this.bytesPerChecksum = info.checksum.bytesPerChecksum;
    this.position = info.chunkOffset;
    this.state = 'streaming';
  }

  private accept(packet: Packet): void {
    const { offset, dataLength, data, checksums } = packet;
    if (dataLength === 0) {
      // Such packets would keep a read from timing out (PacketHeader.sanityCheck).
      if (!packet.last) throw new MalformedBytes('a packet without data is not the last one');
      this.finish();
      return;
    }
    if (offset !== this.position) throw new MalformedBytes(`a packet at offset ${offset} instead of ${this.position}`);
    if (this.range.verify && this.checksumType !== ChecksumTypeProto.CHECKSUM_NULL) {
      const count = Math.ceil(dataLength / this.bytesPerChecksum);
      if (checksums.length !== count * 4)
        throw new MalformedBytes(`${checksums.length} bytes of checksums for ${count} chunks`);
      const bad = findCorruptChunk(this.checksumType, data, checksums, this.bytesPerChecksum);
      if (bad >= 0) {
        this.fail('checksum', `checksum error at byte ${offset + bad * this.bytesPerChecksum} of the block`);
        return;
      }
    }
    this.position = offset + dataLength;
    const from = Math.max(offset, this.range.offset);
    const to = Math.min(this.position, this.end);
    if (from >= to) return;
    packet.retain();
    this.pieces.push({ bytes: data.subarray(from - offset, to - offset), packet });
    this.waitingBytes += to - from;
  }

  private finish(): void {
    if (this.position < this.end) {
      this.fail('lost', `the replica ends at byte ${this.position}`);
      return;
    }
    this.state = 'done';
    this.unwatch();
    const status = this.range.verify ? Status.CHECKSUM_OK : Status.SUCCESS;
    this.connection.sendMessage(ClientReadStatusProto, { status });
    this.connections.release(this.node, this.connection);
  }

  private fail(kind: ReplicaReadError['kind'], message: string): void {
    if (this.state === 'failed') return;
    // After the end marker, the connection belongs to other readers.
    if (this.state !== 'done') this.connection.destroy();
    this.state = 'failed';
    this.problem = new ReplicaReadError(kind, message);
    this.signal();
  }

  private async settled(condition: () => boolean): Promise<void> {
    while (!condition()) {
      await new Promise<void>((resolve) => {
        this.wake = resolve;
      });
    }
  }

  private signal(): void {
    const { wake } = this;
    this.wake = undefined;
    wake?.();
  }
}

/** A refusal that concerns the replica, and not the connection, begins with the operation (DataXceiver.readBlock). */
function refusalKind({ status, message, rfsIsInconclusive }: BlockOpResponseProto): ReplicaReadError['kind'] {
  if (status === Status.ERROR_ACCESS_TOKEN) return 'token';
  return message?.startsWith('opReadBlock') && !rfsIsInconclusive ? 'absent' : 'refused';
}
