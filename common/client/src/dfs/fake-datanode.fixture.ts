import assert from 'node:assert/strict';
import net from 'node:net';
import { ByteWriter } from '@rfs/base/bytes';
import { computeChunkCrcs, verifyChunkCrcs } from '@rfs/base/checksum';
import {
  BlockOpResponseProto,
  ChecksumTypeProto,
  ClientReadStatusProto,
  type DatanodeInfoProto,
  OpReadBlockProto,
  OpTransferBlockProto,
  OpWriteBlockProto,
  PipelineAckProto,
  OpWriteBlockProto_BlockConstructionStage as Stage,
  Status,
} from '@rfs/protocol/messages';
import {
  encodePacketBuffers,
  HEARTBEAT_SEQNO,
  makeAck,
  Op,
  type Packet,
  ReceiveBuffer,
  ReceiveSegmentPool,
  writeDelimitedMessage,
} from '@rfs/protocol/transfer';

const CHUNK_BYTES = 512;
const SENT_BYTES = 8 * CHUNK_BYTES;

/** The faults that a fake datanode simulates. */
export interface FakeDatanodeFaults {
  /** Closes the connection after this many packets of a block. */
  cutAfterPackets?: number | undefined;
  /** Closes the connection when the last packet of a block arrives. */
  cutAtLast?: boolean;
  /** Answers the packet with this number with an error of the pipeline's datanode at `index`. */
  badAck?: { readonly packet: number; readonly index: number } | undefined;
  /** Refuses to set up pipelines that contain this datanode. */
  badLink?: string | undefined;
  /** Closes the connection of a reader after this many bytes. */
  cutReadAfter?: number | undefined;
  /** Begins each read at this position, whatever was requested. */
  readStart?: number | undefined;
  /** Begins each read with a heartbeat packet, which only writers may send. */
  heartbeatInRead?: boolean | undefined;
  /** Holds back the rest of a read after this many bytes, until `resume`. */
  pauseReadAfter?: number | undefined;
  /** Never answers a read. */
  silent?: boolean;
  /** Flips a bit of this byte in every block that it sends. */
  corruptByte?: number | undefined;
}

/** A datanode in memory. It plays all the datanodes of a pipeline, and serves the blocks that it has. */
export class FakeDatanode {
  readonly info: DatanodeInfoProto;
  readonly blocks = new Map<number, Buffer>();
  /** The blocks whose last packet asked for a sync. */
  readonly synced = new Set<number>();
  readonly faults: FakeDatanodeFaults = {};
  /** The number of bytes that each read request asked for. */
  readonly requested: number[] = [];
  /** The number of open connections. */
  open = 0;
  /** The number of connections since the start. */
  accepted = 0;
  private readonly server: net.Server;
  private readonly sockets = new Set<net.Socket>();
  private readonly others: ReadonlyMap<string, FakeDatanode>;

  private constructor(server: net.Server, name: string, others: ReadonlyMap<string, FakeDatanode>) {
    this.server = server;
    this.others = others;
    const { port } = server.address() as net.AddressInfo;
    this.info = {
      id: { ipAddr: '127.0.0.1', hostName: name, datanodeUuid: name, xferPort: port, infoPort: 0, ipcPort: 0 },
    };
    server.on('connection', (socket) => this.accept(socket));
  }

  static async start(name: string, others: Map<string, FakeDatanode>): Promise<FakeDatanode> {
    const server = net.createServer({ noDelay: true });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const node = new FakeDatanode(server, name, others);
    others.set(name, node);
    return node;
  }

  /** Sends what `pauseReadAfter` has held back. */
  resume(): void {
    for (const socket of this.sockets) socket.uncork();
  }

  /** Stops like a killed process. */
  async stop(): Promise<void> {
    if (!this.server.listening) return;
    const closed = new Promise((resolve) => this.server.close(resolve));
    for (const socket of this.sockets) socket.destroy();
    await closed;
  }

  private accept(socket: net.Socket): void {
    this.sockets.add(socket);
    this.open++;
    this.accepted++;
    const session = new Session(this, this.others, socket);
    socket.on('data', (chunk: Buffer) => session.take(chunk));
    socket.on('error', () => socket.destroy());
    socket.on('close', () => {
      this.sockets.delete(socket);
      this.open--;
    });
  }
}

class Session {
  private readonly node: FakeDatanode;
  private readonly others: ReadonlyMap<string, FakeDatanode>;
  private readonly socket: net.Socket;
  private readonly reader = new ReceiveBuffer(new ReceiveSegmentPool());
  private op: number | undefined;
  private write: OpWriteBlockProto | undefined;
  private packets = 0;
  private served = false;

  constructor(node: FakeDatanode, others: ReadonlyMap<string, FakeDatanode>, socket: net.Socket) {
    this.node = node;
    this.others = others;
    this.socket = socket;
  }

  take(chunk: Buffer): void {
    this.reader.append(chunk);
    while (this.step());
  }

  private step(): boolean {
    if (this.socket.destroyed) return false;
    if (this.write !== undefined) {
      const packet = this.reader.nextPacket();
      if (packet !== null) this.store(this.write, packet);
      return packet !== null;
    }
    if (this.served) {
      // A satisfied reader sends its status before it sends the next request.
      if (this.reader.nextMessage(ClientReadStatusProto) === null) return false;
      this.served = false;
    }
    if (this.op === undefined) {
      const op = this.reader.nextOp();
      if (op === null) return false;
      this.op = op;
    }
    return this.begin(this.op);
  }

  private begin(op: number): boolean {
    if (op === Op.READ_BLOCK) {
      const request = this.reader.nextMessage(OpReadBlockProto);
      if (request === null) return false;
      this.op = undefined;
      this.serve(request);
    } else if (op === Op.WRITE_BLOCK) {
      const request = this.reader.nextMessage(OpWriteBlockProto);
      if (request === null) return false;
      this.accept(request);
    } else {
      assert.equal(op, Op.TRANSFER_BLOCK);
      const request = this.reader.nextMessage(OpTransferBlockProto);
      if (request === null) return false;
      const { blockId } = request.header.baseHeader.block;
      const bytes = this.node.blocks.get(blockId);
      assert.ok(bytes, 'the replica to copy exists');
      for (const { id } of request.targets) this.others.get(id.hostName)?.blocks.set(blockId, bytes);
      this.respond({ status: Status.SUCCESS });
    }
    return true;
  }

  private respond(response: BlockOpResponseProto): void {
    const writer = new ByteWriter();
    writeDelimitedMessage(writer, BlockOpResponseProto, response);
    this.socket.write(writer.copy());
  }

  private accept(request: OpWriteBlockProto): void {
    const bad = [this.node.info, ...request.targets].find(({ id }) => id.hostName === this.node.faults.badLink);
    if (bad !== undefined) {
      const firstBadLink = bad === this.node.info ? '' : `${bad.id.ipAddr}:${bad.id.xferPort}`;
      this.respond({ status: Status.ERROR, firstBadLink });
      return;
    }
    this.write = request;
    this.respond({ status: Status.SUCCESS, firstBadLink: '' });
    // All packets except the last one have arrived, and that one has no data: so the block is finished.
    if (request.stage === Stage.PIPELINE_CLOSE_RECOVERY) this.socket.end();
  }

  private store(request: OpWriteBlockProto, packet: Packet): void {
    const { blockId } = request.header.baseHeader.block;
    const { faults, blocks } = this.node;
    const count = request.targets.length + 1;
    if (packet.seqno !== HEARTBEAT_SEQNO) {
      if (faults.cutAfterPackets === this.packets || (faults.cutAtLast && packet.last)) {
        faults.cutAfterPackets = undefined;
        faults.cutAtLast = false;
        this.socket.destroy();
        return;
      }
      this.packets++;
      if (packet.last && packet.sync) this.node.synced.add(blockId);
      const old = blocks.get(blockId) ?? Buffer.alloc(0);
      assert.ok(packet.offset <= old.length, `offset ${packet.offset} of ${old.length}`);
      const { checksums } = packet;
      const isGood = verifyChunkCrcs(packet.data, 0, packet.dataLength, checksums, 0, CHUNK_BYTES) < 0;
      assert.ok(isGood, 'the checksums of a packet are correct');
      const fits =
        packet.offset % CHUNK_BYTES === 0 || packet.dataLength <= CHUNK_BYTES - (packet.offset % CHUNK_BYTES);
      assert.ok(fits, 'a packet begins at a chunk boundary, or completes a chunk');
      const length = Math.max(old.length, packet.offset + packet.dataLength);
      const bytes = Buffer.alloc(length);
      old.copy(bytes);
      bytes.set(packet.data, packet.offset);
      blocks.set(blockId, bytes);
      for (const { id } of request.targets) this.others.get(id.hostName)?.blocks.set(blockId, bytes);
      if (faults.badAck?.packet === this.packets - 1) {
        const flags: Status[] = new Array(count).fill(Status.SUCCESS);
        flags[faults.badAck.index] = Status.ERROR;
        faults.badAck = undefined;
        this.acknowledge(packet.seqno, flags);
        return;
      }
    }
    this.acknowledge(packet.seqno, new Array(count).fill(Status.SUCCESS));
  }

  private acknowledge(seqno: number, statuses: Status[]): void {
    const writer = new ByteWriter();
    writeDelimitedMessage(writer, PipelineAckProto, makeAck(seqno, statuses));
    this.socket.write(writer.copy());
  }

  private serve(request: OpReadBlockProto): void {
    const { faults, blocks } = this.node;
    this.node.requested.push(request.len);
    if (faults.silent) return;
    const stored = blocks.get(request.header.baseHeader.block.blockId);
    if (stored === undefined) {
      this.respond({ status: Status.ERROR, message: 'no such replica' });
      return;
    }
    const start = faults.readStart ?? request.offset - (request.offset % CHUNK_BYTES);
    const end = Math.min(stored.length, Math.ceil((request.offset + request.len) / CHUNK_BYTES) * CHUNK_BYTES);
    const checksum = { type: ChecksumTypeProto.CHECKSUM_CRC32C, bytesPerChecksum: CHUNK_BYTES };
    this.respond({ status: Status.SUCCESS, readOpChecksumInfo: { checksum, chunkOffset: start } });
    this.served = true;
    if (faults.heartbeatInRead)
      this.socket.write(Buffer.concat(encodePacketBuffers(HEARTBEAT_SEQNO, start, Buffer.alloc(0), Buffer.alloc(0))));
    let seqno = 0;
    for (let at = start; at < end; at += SENT_BYTES) {
      if (faults.cutReadAfter !== undefined && at - start >= faults.cutReadAfter) {
        this.socket.end();
        return;
      }
      if (at - start === faults.pauseReadAfter) this.socket.cork();
      const data = Buffer.from(stored.subarray(at, Math.min(end, at + SENT_BYTES)));
      const checksums = Buffer.alloc(4 * Math.ceil(data.length / CHUNK_BYTES));
      computeChunkCrcs(data, 0, data.length, CHUNK_BYTES, checksums, 0);
      const bad = (faults.corruptByte ?? -1) - at;
      if (bad >= 0 && bad < data.length) data[bad]! ^= 1;
      for (const piece of encodePacketBuffers(seqno++, at, checksums, data)) this.socket.write(piece);
    }
    for (const piece of encodePacketBuffers(seqno, end, Buffer.alloc(0), Buffer.alloc(0), true))
      this.socket.write(piece);
  }
}
