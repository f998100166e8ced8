import assert from 'node:assert/strict';
import type { BlockId } from '@rfs/base/ids';
import { seededRandom, systemClock } from '@rfs/base/system';
import {
  BlockOpResponseProto,
  type CachingStrategyProto,
  ChecksumTypeProto,
  ClientReadStatusProto,
  type DatanodeInfoProto,
  OpReadBlockProto,
  OpWriteBlockProto,
  PipelineAckProto,
  OpWriteBlockProto_BlockConstructionStage as Stage,
  Status,
  StorageTypeProto,
  type TokenProto,
} from '@rfs/protocol/messages';
import {
  DataConnection,
  type DataConnectionContext,
  encodePacketBuffers,
  Op,
  type Packet,
  ReceiveSegmentPool,
  tcpTransferNetwork,
} from '@rfs/protocol/transfer';
import { type Block, ChecksumType, checksumsOf, findBadChunk } from '../store/index.js';
import { TEST_BLOCK_POOL_ID, type TransferTestDatanode } from './node.fixture.js';
import { blockToProto } from './proto-conversions.js';

export const TEST_CLIENT_CHECKSUM_FORMAT = { type: ChecksumType.CRC32C, bytesPerChecksum: 512 } as const;

/** The context for the connections of test clients. */
export function testClientContext(): DataConnectionContext {
  return { clock: systemClock, network: tcpTransferNetwork, pool: new ReceiveSegmentPool(), connections: new Set() };
}

export function testBlock(id: number, generationStamp = 1001, lengthBytes = 1 << 20): Block {
  return { poolId: TEST_BLOCK_POOL_ID, blockId: id, generationStamp, lengthBytes } as Block;
}

export function testData(length: number, seed = 1): Buffer {
  return Buffer.from(seededRandom(seed).bytes(length));
}

export interface TestWriteOptions {
  readonly stage?: Stage;
  readonly newStamp?: number;
  readonly minBytes?: number;
  readonly maxBytes?: number;
  readonly clientName?: string;
  readonly token?: TokenProto;
  readonly digest?: Uint8Array;
  readonly cachingStrategy?: CachingStrategyProto;
  /** The datanode whose replica is copied, if it names itself. */
  readonly source?: DatanodeInfoProto;
  /** True when the balancer must not move the replica. */
  readonly pinned?: boolean;
  /** By default 512. With another length, the test must give the checksums of each packet. */
  readonly bytesPerChecksum?: number;
}

/** Writes one block as Hadoop's client does. The test decides when each packet is sent. */
export class TestBlockWriter {
  readonly connection: DataConnection;
  reply: BlockOpResponseProto | null = null;
  private seqno = 0;

  private constructor(connection: DataConnection) {
    this.connection = connection;
  }

  static async open(
    context: DataConnectionContext,
    nodes: readonly DatanodeInfoProto[],
    block: Block,
    options: TestWriteOptions = {},
  ): Promise<TestBlockWriter> {
    const connection = await DataConnection.connect(context, '127.0.0.1', nodes[0]!.id.xferPort, 60_000);
    const writer = new TestBlockWriter(connection);
    const stage = options.stage ?? Stage.PIPELINE_SETUP_CREATE;
    const clientName = options.clientName ?? 'client';
    connection.sendOp(Op.WRITE_BLOCK, OpWriteBlockProto, {
      header: { baseHeader: { block: blockToProto(block), token: options.token }, clientName },
      targets: nodes.slice(1),
      source: options.source,
      stage,
      pipelineSize: nodes.length,
      minBytesRcvd: options.minBytes ?? 0,
      maxBytesRcvd: options.maxBytes ?? 0,
      latestGenerationStamp: options.newStamp ?? 0,
      requestedChecksum: {
        type: ChecksumTypeProto.CHECKSUM_CRC32C,
        bytesPerChecksum: options.bytesPerChecksum ?? TEST_CLIENT_CHECKSUM_FORMAT.bytesPerChecksum,
      },
      storageType: StorageTypeProto.DISK,
      targetStorageTypes: nodes.slice(1).map(() => StorageTypeProto.DISK),
      pinning: options.pinned,
      targetPinnings: [],
      targetStorageIds: [],
      rfsDigest: options.digest,
      cachingStrategy: options.cachingStrategy,
    });
    const answered = clientName !== '' && stage !== Stage.TRANSFER_RBW && stage !== Stage.TRANSFER_FINALIZED;
    if (answered) writer.reply = await connection.nextMessage(BlockOpResponseProto);
    return writer;
  }

  /** Sends a packet. Use `ack` to read its ack. */
  packet(
    offset: number,
    data: Uint8Array,
    flags: { last?: boolean; sync?: boolean; checksums?: Uint8Array; seqno?: number } = {},
  ): number {
    const seqno = flags.seqno ?? this.seqno++;
    const checksums = flags.checksums ?? checksumsOf(TEST_CLIENT_CHECKSUM_FORMAT, data);
    for (const piece of encodePacketBuffers(seqno, offset, checksums, data, flags.last === true, flags.sync === true)) {
      this.connection.send(piece);
    }
    return seqno;
  }

  ack(): Promise<PipelineAckProto> {
    return this.connection.nextMessage(PipelineAckProto);
  }

  /** Sends the data in packets of `packetBytes`, and waits for all acks. */
  async send(data: Uint8Array, packetBytes = 65_024, from = 0): Promise<void> {
    let packets = 0;
    for (let at = from; at < data.length; at += packetBytes) {
      this.packet(at, data.subarray(at, at + packetBytes));
      packets++;
    }
    for (let i = 0; i < packets; i++) {
      const { reply } = await this.ack();
      if (reply.some((status) => status !== Status.SUCCESS)) throw new Error(`ack with ${reply}`);
    }
  }

  /** Ends the block at `length`. */
  async finish(length: number): Promise<PipelineAckProto> {
    this.packet(length, new Uint8Array(0), { last: true });
    const ack = await this.ack();
    this.connection.end();
    return ack;
  }
}

/** The result of a read: the data from `offset` on, or the reason why it failed. */
export interface TestBlockReadResult {
  readonly status: Status;
  readonly data: Buffer;
  /** Set for a refusal. */
  readonly isInconclusive?: boolean | undefined;
}

/**
 * Reads through an open connection, which can be used again. Rejects when the datanode closes it.
 * @param verdict the status of the data that is sent to the datanode
 */
export async function readBlockOverConnection(
  connection: DataConnection,
  block: Block,
  offset: number,
  length: number,
  verdict: Status = Status.CHECKSUM_OK,
  cachingStrategy?: CachingStrategyProto,
): Promise<TestBlockReadResult> {
  connection.sendOp(Op.READ_BLOCK, OpReadBlockProto, {
    header: { baseHeader: { block: blockToProto(block) }, clientName: 'client' },
    offset,
    len: length,
    cachingStrategy,
  });
  const reply = await connection.nextMessage(BlockOpResponseProto);
  if (reply.status !== Status.SUCCESS)
    return { status: reply.status, data: Buffer.alloc(0), isInconclusive: reply.rfsIsInconclusive };
  const first = reply.readOpChecksumInfo!.chunkOffset;
  const into = Buffer.alloc(length + 1024);
  let end = 0;
  for (;;) {
    const packet = await nextPacket(connection);
    if (findBadChunk(TEST_CLIENT_CHECKSUM_FORMAT, packet.data, packet.checksums) >= 0)
      throw new Error('the datanode sent damaged data');
    into.set(packet.data, packet.offset - first);
    end = packet.offset - first + packet.dataLength;
    packet.release();
    if (packet.last) break;
  }
  connection.sendMessage(ClientReadStatusProto, { status: verdict });
  return { status: reply.status, data: into.subarray(offset - first, Math.min(end, offset - first + length)) };
}

export async function readTestBlock(
  context: DataConnectionContext,
  port: number,
  block: Block,
  offset: number,
  length: number,
  cachingStrategy?: CachingStrategyProto,
): Promise<TestBlockReadResult> {
  const connection = await DataConnection.connect(context, '127.0.0.1', port, 60_000);
  try {
    return await readBlockOverConnection(connection, block, offset, length, Status.CHECKSUM_OK, cachingStrategy);
  } finally {
    connection.end();
  }
}

function nextPacket(connection: DataConnection): Promise<Packet> {
  return new Promise((resolve, reject) => {
    connection.whenLost(reject);
    connection.pull(() => {
      const packet = connection.inbound.nextPacket();
      if (packet === null) return;
      connection.pull(null);
      resolve(packet);
    });
  });
}

/** Writes a block through a pipeline of these nodes. */
export async function writeTestBlock(
  context: DataConnectionContext,
  on: readonly TransferTestDatanode[],
  id: number,
  data: Buffer,
  options: TestWriteOptions = {},
): Promise<void> {
  const writer = await TestBlockWriter.open(
    context,
    on.map((node) => node.info),
    testBlock(id),
    options,
  );
  await writer.send(data);
  const ack = await writer.finish(data.length);
  assert.deepEqual(
    ack.reply,
    on.map(() => Status.SUCCESS),
  );
}

/** The path of the data file of a node's replica. */
export function replicaDataPathOnNode(node: TransferTestDatanode, id: number): string {
  const view = node.store.view(id as BlockId)!;
  return node.store.pathsAt(view.volume, view.blockId, view.generationStamp).data;
}
