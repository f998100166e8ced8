import { connect, type Socket } from 'node:net';
import { ByteWriter, type Codec } from '@rfs/base/bytes';
import { computeChunkCrcs } from '@rfs/base/checksum';
import {
  BlockOpResponseProto,
  ChecksumTypeProto,
  ClientReadStatusProto,
  type ExtendedBlockProto,
  OpReadBlockProto,
  OpWriteBlockProto,
  PipelineAckProto,
  OpWriteBlockProto_BlockConstructionStage as Stage,
  Status,
  StorageTypeProto,
} from '@rfs/protocol/messages';
import { encodePacketBuffers, Op, writeDataTransferOp, writeDelimitedMessage } from '@rfs/protocol/transfer';
import { PacketScanner } from './packet-scanner.js';

/** All connections receive into the same memory, because nobody looks at the data. */
const RECEIVED = Buffer.allocUnsafeSlow(1024 * 1024);
const BYTES_PER_CHECKSUM = 512;
/** 126 chunks, as in the packets of Hadoop's client. */
const PACKET_DATA = Buffer.alloc(126 * BYTES_PER_CHECKSUM, 'rfs');
const PACKET_SUMS = Buffer.alloc(126 * 4);
computeChunkCrcs(PACKET_DATA, 0, PACKET_DATA.length, BYTES_PER_CHECKSUM, PACKET_SUMS, 0);
const NOTHING = new Uint8Array(0);
/** This many packets are sent with one call. */
const PACKETS_AT_ONCE = 16;

/**
 * A connection to the data port of a datanode that costs its client little: it skips the data that it receives, and
 * always sends the same data.
 */
export class DataTransferConnection {
  private readonly socket: Socket;
  private readonly writer = new ByteWriter(512);
  private readonly skimmer = new PacketScanner((payloadBytes) => this.arrived(payloadBytes));
  private arrived: (payloadBytes: number) => void = () => undefined;
  private fail: (error: Error) => void;

  private constructor(host: string, port: number, ready: () => void, failed: (error: Error) => void) {
    this.fail = failed;
    const onread = {
      buffer: RECEIVED,
      callback: (count: number) => {
        this.skimmer.take(RECEIVED.subarray(0, count));
        return true;
      },
    };
    this.socket = connect({ host, port, noDelay: true, onread });
    this.socket.once('connect', ready);
    this.socket.on('error', (error) => this.fail(error));
    this.socket.on('close', () => this.fail(new Error('the datanode closed the connection')));
  }

  static open(host: string, port: number): Promise<DataTransferConnection> {
    return new Promise((resolve, reject) => {
      const connection: DataTransferConnection = new DataTransferConnection(
        host,
        port,
        () => resolve(connection),
        reject,
      );
    });
  }

  /** Reads a range. Resolves when all its packets have arrived. */
  read(block: ExtendedBlockProto, offset: number, lengthBytes: number): Promise<void> {
    return new Promise((resolve, reject) => {
      this.fail = reject;
      this.skimmer.expected = 'message';
      this.arrived = (payloadBytes) => {
        if (this.skimmer.expected === 'message') {
          this.check(BlockOpResponseProto);
          this.skimmer.expected = 'packet';
        } else if (payloadBytes === 0) {
          writeDelimitedMessage(this.writer, ClientReadStatusProto, { status: Status.CHECKSUM_OK });
          this.socket.write(this.writer.take(512));
          resolve();
        }
      };
      writeDataTransferOp(this.writer, Op.READ_BLOCK, OpReadBlockProto, {
        header: { baseHeader: { block }, clientName: 'bench' },
        offset,
        len: lengthBytes,
      });
      this.socket.write(this.writer.take(512));
    });
  }

  /** Writes a new block of whole packets, with up to `lengthBytes` bytes. Resolves to its length when all is acknowledged. */
  write(block: ExtendedBlockProto, lengthBytes: number): Promise<number> {
    const packets = Math.floor(lengthBytes / PACKET_DATA.length);
    return new Promise((resolve, reject) => {
      this.fail = reject;
      let acks = -1;
      this.arrived = () => {
        if (acks < 0) {
          this.check(BlockOpResponseProto);
          this.send(0, packets);
        } else this.check(PipelineAckProto);
        acks++;
        // The empty packet at the end has an ack too.
        if (acks > packets) resolve(packets * PACKET_DATA.length);
      };
      writeDataTransferOp(this.writer, Op.WRITE_BLOCK, OpWriteBlockProto, {
        header: { baseHeader: { block }, clientName: 'bench' },
        targets: [],
        stage: Stage.PIPELINE_SETUP_CREATE,
        pipelineSize: 1,
        minBytesRcvd: 0,
        maxBytesRcvd: 0,
        latestGenerationStamp: 0,
        requestedChecksum: { type: ChecksumTypeProto.CHECKSUM_CRC32C, bytesPerChecksum: BYTES_PER_CHECKSUM },
        storageType: StorageTypeProto.DISK,
        targetStorageTypes: [],
        targetPinnings: [],
        targetStorageIds: [],
      });
      this.socket.write(this.writer.take(512));
    });
  }

  close(): void {
    this.fail = () => undefined;
    this.socket.destroy();
  }

  /** Sends some packets from `seqno` on, and the next ones when the system has accepted these. */
  private send(seqno: number, packets: number): void {
    const end = Math.min(packets, seqno + PACKETS_AT_ONCE);
    this.socket.cork();
    for (let next = seqno; next < end; next++) this.packet(next, PACKET_SUMS, PACKET_DATA, false);
    if (end === packets) this.packet(end, NOTHING, NOTHING, true);
    else this.socket.write(NOTHING, () => this.send(end, packets));
    this.socket.uncork();
  }

  private packet(seqno: number, sums: Uint8Array, data: Uint8Array, last: boolean): void {
    for (const piece of encodePacketBuffers(seqno, seqno * PACKET_DATA.length, sums, data, last))
      this.socket.write(piece);
  }

  /** Fails the operation when the datanode has refused it. */
  private check(codec: Codec<BlockOpResponseProto> | Codec<PipelineAckProto>): void {
    const response = this.skimmer.message(codec as Codec<BlockOpResponseProto | PipelineAckProto>);
    const all = 'reply' in response ? response.reply : [response.status];
    if (all.some((status) => status !== Status.SUCCESS))
      this.fail(new Error(`the datanode said ${JSON.stringify(response)}`));
  }
}
