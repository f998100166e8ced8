import { assert } from '@rfs/base/assert';
import {
  type DatanodeInfoProto,
  OpWriteBlockProto,
  OpWriteBlockProto_BlockConstructionStage as Stage,
  type StorageTypeProto,
} from '@rfs/protocol/messages';
import { type DataConnection, encodePacketBuffers, Op } from '@rfs/protocol/transfer';
import { type Block, type ChecksumFormat, checksumsOf } from '../../store/index.js';
import { connectToPeer } from '../handshake.js';
import { blockToProto, checksumFormatToProto } from '../proto-conversions.js';
import type { DataTransferDeps } from '../service.js';

const PACKET_BYTES = 256 * 1024;
const NOTHING = new Uint8Array(0);

/** An internal block to reconstruct, and its target datanode. */
export interface InternalBlockTarget {
  readonly index: number;
  readonly internalBlock: Block;
  readonly node: DatanodeInfoProto;
  readonly storageType: StorageTypeProto | undefined;
  readonly storageId: string | undefined;
}

/**
 * Sends an internal block to its new datanode, like the copy of a replica (StripedBlockWriter). Until `finish`, it is a
 * temporary replica there, which is dropped when the connection ends. Each method throws when the connection has
 * failed.
 */
export class InternalBlockSender {
  readonly target: InternalBlockTarget;
  private readonly service: DataTransferDeps;
  private connection: DataConnection | undefined;
  private seqno = 0;
  private sentBytes = 0;

  constructor(service: DataTransferDeps, target: InternalBlockTarget) {
    this.service = service;
    this.target = target;
  }

  /** Sends the next bytes. Only the last call may end within a chunk. */
  async send(bytes: Uint8Array, format: ChecksumFormat): Promise<void> {
    this.connection ??= await this.connect(format);
    const packetBytes = format.bytesPerChecksum * Math.ceil(PACKET_BYTES / format.bytesPerChecksum);
    for (let at = 0; at < bytes.length; at += packetBytes) {
      const data = bytes.subarray(at, at + packetBytes);
      await this.sendPacket(checksumsOf(format, data), data);
    }
  }

  /** Resolves when the target has closed the connection, which it does after it has synced the replica. */
  async finish(): Promise<void> {
    const { lengthBytes } = this.target.internalBlock;
    assert(this.sentBytes === lengthBytes, `an internal block of ${lengthBytes} bytes ends after ${this.sentBytes}`);
    await this.sendPacket(NOTHING, NOTHING);
    this.connection!.end();
    await this.connection!.gone();
  }

  abort(): void {
    this.connection?.destroy();
  }

  private async connect(format: ChecksumFormat): Promise<DataConnection> {
    const { internalBlock, node, storageType, storageId } = this.target;
    const token = this.service.access.writeToken(internalBlock);
    const connection = await connectToPeer(this.service, node.id, token, this.service.settings.readTimeoutMs);
    connection.sendOp(Op.WRITE_BLOCK, OpWriteBlockProto, {
      header: { baseHeader: { block: blockToProto(internalBlock), token }, clientName: '' },
      targets: [],
      stage: Stage.PIPELINE_SETUP_CREATE,
      pipelineSize: 0,
      minBytesRcvd: 0,
      maxBytesRcvd: 0,
      latestGenerationStamp: 0,
      requestedChecksum: checksumFormatToProto(format),
      storageType,
      targetStorageTypes: [],
      targetPinnings: [],
      storageId,
      targetStorageIds: [],
    });
    return connection;
  }

  /** A packet without data ends the internal block. */
  private sendPacket(checksums: Uint8Array, data: Uint8Array): Promise<void> {
    const connection = this.connection!;
    const pieces = encodePacketBuffers(this.seqno++, this.sentBytes, checksums, data, data.length === 0);
    this.sentBytes += data.length;
    return new Promise((resolve, reject) => {
      connection.hold();
      for (const piece of pieces.slice(0, -1)) connection.send(piece);
      connection.send(pieces.at(-1)!, (error) => (error ? reject(error) : resolve()));
      connection.flush();
    });
  }
}
