import { ByteWriter, MalformedBytes } from '@rfs/base/bytes';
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
import {
  HEARTBEAT_SEQNO,
  Op,
  TransferReader,
  traceInfoOf,
  writeDataTransferOp,
  writeDelimitedMessage,
} from '@rfs/protocol/transfer';
import type { DataSocket, DataSocketEvents } from '../network/index.js';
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

/**
 * Reads a range of one replica from one datanode and verifies every chunk (BlockReaderRemote). The datanode starts at
 * the beginning of the chunk that contains the start of the range. The bytes before the range are dropped.
 */
export class BlockReader implements DataSocketEvents {
  private readonly range: BlockRange;
  private readonly node: DatanodeIDProto;
  private readonly connections: DatanodeReadConnections;
  private readonly transfer = new TransferReader();
  private socket!: DataSocket;
  private readonly pieces: Uint8Array[] = [];
  private taken = 0;
  private waitingBytes = 0;
  private paused = false;
  private state: 'requested' | 'streaming' | 'done' | 'failed' = 'requested';
  private problem: ReplicaReadError | undefined;
  private wake: (() => void) | undefined;
  private checksumType: ChecksumTypeProto = ChecksumTypeProto.CHECKSUM_NULL;
  private bytesPerChecksum = 0;
  /** The position in the block where the next packet must begin. */
  private position = 0;

  private constructor(range: BlockRange, node: DatanodeIDProto, connections: DatanodeReadConnections) {
    this.range = range;
    this.node = node;
    this.connections = connections;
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
      const reader = new BlockReader(range, node, connections);
      const { socket, reused } = await connections.take(node, range.block.blockToken, reader, signal);
      reader.socket = socket;
      socket.receiveAhead(Math.min(range.readAheadBytes, range.lengthBytes));
      socket.send([reader.request()]);
      if (signal?.aborted) reader.close();
      signal?.addEventListener('abort', () => reader.close());
      await reader.settled(() => reader.state !== 'requested');
      // The datanode may have closed an idle connection at any moment. That does not mean that the replica has a
      // problem.
      if (reused && reader.problem?.kind === 'lost' && !signal?.aborted) continue;
      if (reader.problem !== undefined) {
        reader.close();
        throw reader.problem;
      }
      return reader;
    }
  }

  /** The kind of checksums that the replica has. */
  get checksum(): ChecksumProto {
    return { type: this.checksumType, bytesPerChecksum: this.bytesPerChecksum };
  }

  /** True if `next` would neither wait nor throw. */
  get isReady(): boolean {
    return this.taken < this.pieces.length || this.state === 'done';
  }

  /** The next bytes of the range, in order; undefined at the end. Throws ReplicaReadError. */
  async next(): Promise<Uint8Array | undefined> {
    if (this.taken === this.pieces.length)
      await this.settled(() => this.pieces.length > 0 || this.state !== 'streaming');
    const piece = this.pieces[this.taken];
    if (piece === undefined) {
      if (this.problem !== undefined) throw this.problem;
      return undefined;
    }
    this.taken++;
    if (this.taken === this.pieces.length) {
      this.pieces.length = 0;
      this.taken = 0;
    }
    this.waitingBytes -= piece.length;
    if (this.paused && this.waitingBytes < this.range.readAheadBytes / 2) {
      this.paused = false;
      this.socket.expect(this.connections.timeoutMs);
      this.socket.resume();
    }
    return piece;
  }

  /** Stops reading, in any state. The datanode then stops sending. */
  close(): void {
    if (this.state === 'done') return;
    if (this.state !== 'failed') this.fail('lost', 'closed by the reader');
    this.socket.destroy();
  }

  bytes(chunk: Buffer, lent: boolean): boolean {
    try {
      this.transfer.push(chunk, lent);
      if (this.state === 'requested') this.readResponse();
      while (this.state === 'streaming' && this.packet());
    } catch (error) {
      if (!(error instanceof MalformedBytes)) throw error;
      this.fail('lost', `invalid response from a datanode: ${error.message}`);
    }
    if (this.state === 'failed') this.socket.destroy();
    if (this.waitingBytes > this.range.readAheadBytes && this.state === 'streaming' && !this.paused) {
      this.paused = true;
      // The datanode cannot be expected to send anything while this side does not read.
      this.socket.expect(0);
    }
    this.signal();
    return !this.paused;
  }

  closed(error: Error | null): void {
    if (this.state !== 'done') this.fail('lost', error?.message ?? 'the datanode closed the connection');
    this.signal();
  }

  private request(): Uint8Array {
    const { block, offset, lengthBytes, clientName, verify, span } = this.range;
    const writer = new ByteWriter(512);
    writeDataTransferOp(writer, Op.READ_BLOCK, OpReadBlockProto, {
      header: { baseHeader: { block: block.b, token: block.blockToken, traceInfo: traceInfoOf(span) }, clientName },
      offset,
      len: lengthBytes,
      sendChecksums: verify,
      rfsRefusesNewerStamp: this.range.refusesNewerStamp,
    });
    return writer.written();
  }

  private readResponse(): void {
    const response = this.transfer.nextMessage(BlockOpResponseProto);
    if (response === null) return;
    if (response.status !== Status.SUCCESS) {
      const name = enumName(Status, response.status);
      this.fail(refusalKind(response), `${name}: ${response.message ?? 'no reason given'}`);
      return;
    }
    const info = response.readOpChecksumInfo;
    if (info === undefined) throw new MalformedBytes('the response to a read has no checksum info');
    this.checksumType = info.checksum.type;
    this.bytesPerChecksum = info.checksum.bytesPerChecksum;
    this.position = info.chunkOffset;
    this.state = 'streaming';
  }

  /** Handles one packet. Returns false when it has not arrived completely. */
  private packet(): boolean {
    const packet = this.transfer.nextPacket();
    if (packet === null) return false;
    if (packet.seqno === HEARTBEAT_SEQNO) return true;
    if (packet.dataLength === 0) {
      if (packet.last) this.finish();
      return true;
    }
    if (packet.offsetInBlock !== this.position) {
      throw new MalformedBytes(`a packet at offset ${packet.offsetInBlock} instead of ${this.position}`);
    }
    if (this.range.verify && this.checksumType !== ChecksumTypeProto.CHECKSUM_NULL) {
      const checksums = packet.checksums;
      const count = Math.ceil(packet.dataLength / this.bytesPerChecksum);
      if (checksums.length !== count * 4)
        throw new MalformedBytes(`${checksums.length} bytes of checksums for ${count} chunks`);
      const bad = findCorruptChunk(
        this.checksumType,
        packet.buffer,
        packet.dataAt,
        packet.dataLength,
        checksums,
        this.bytesPerChecksum,
      );
      if (bad >= 0) {
        this.fail(
          'checksum',
          `checksum error at byte ${packet.offsetInBlock + bad * this.bytesPerChecksum} of the block`,
        );
        return false;
      }
    }
    const from = Math.max(packet.offsetInBlock, this.range.offset);
    const to = Math.min(packet.offsetInBlock + packet.dataLength, this.range.offset + this.range.lengthBytes);
    this.position = packet.offsetInBlock + packet.dataLength;
    if (from < to) {
      const at = packet.dataAt + from - packet.offsetInBlock;
      this.pieces.push(packet.buffer.subarray(at, at + to - from));
      this.waitingBytes += to - from;
    }
    // A reader that has all its bytes does not wait for the end marker. The marker is read before the connection is
    // reused.
    return true;
  }

  private finish(): void {
    if (this.position < this.range.offset + this.range.lengthBytes) {
      this.fail('lost', `the replica ends at byte ${this.position}`);
      return;
    }
    this.state = 'done';
    const writer = new ByteWriter(16);
    const status = this.range.verify ? Status.CHECKSUM_OK : Status.SUCCESS;
    writeDelimitedMessage(writer, ClientReadStatusProto, { status });
    this.socket.send([writer.written()]);
    this.connections.release(this.node, this.socket);
  }

  private fail(kind: ReplicaReadError['kind'], message: string): void {
    if (this.state === 'failed') return;
    this.state = 'failed';
    this.problem = new ReplicaReadError(kind, message);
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
