import { RingBuffer } from '@rfs/base/collections';
import type { HistogramSeries } from '@rfs/base/metrics';
import {
  BlockOpResponseProto,
  type DatanodeInfoProto,
  OpWriteBlockProto,
  PipelineAckProto,
} from '@rfs/protocol/messages';
import { Op } from '@rfs/protocol/transfer';
import { connectToPeer } from '../handshake.js';
import type { TransferService } from '../service.js';
import type { Connection } from '../wire/connection.js';
import type { ConnectionLost } from '../wire/connection-lost.js';
import type { Packet } from '../wire/packet.js';
import type { ForwardLatency } from './peer-latencies.js';

/** Each further datanode may take this much longer to answer (HdfsConstants.READ_TIMEOUT_EXTENSION). */
const TIMEOUT_EXTENSION_MS = 5000;
/**
 * A connection may hold a certain amount of data for a slow disk. For the next datanode the limit is this part of it,
 * because its kernel holds more.
 */
const UNSENT_PART = 2 / 3;
/**
 * If nothing was sent for this part of the timeout, that may be why the next datanode has closed the connection
 * (BlockReceiver).
 */
const SILENT_PART = 0.9;

/** Gets the messages and events of the next datanode in a pipeline. */
export interface MirrorListener {
  mirrorAcks(acks: readonly PipelineAckProto[]): void;
  /** The next datanode has accepted some of the data. */
  onMirrorDrained(): void;
  mirrorLost(error: ConnectionLost): void;
}

/** The next datanode of a pipeline. */
export class Mirror {
  readonly connection: Connection;
  readonly readTimeoutMs: number;
  private listener: MirrorListener | null = null;
  /** Packets that the kernel has not accepted yet, in order. */
  private readonly unsent = new RingBuffer<Packet>();
  private unsentBytes = 0;
  /** How long it took until the kernel had accepted the packets. */
  readonly times: ForwardLatency = { packets: 0, waitedMs: 0 };
  /** Since when the kernel has not accepted all packets; -1 when it has. */
  private waitingSinceMs = -1;
  private readonly ackSeconds: HistogramSeries;
  /** The packet whose ack is being timed. */
  private timed: { readonly seqno: number; readonly sentMs: number } | null = null;

  /** @param connection to the next datanode, which has answered the request for a write. Others use {@link open} */
  constructor(connection: Connection, readTimeoutMs: number, ackSeconds: HistogramSeries) {
    this.ackSeconds = ackSeconds;
    this.connection = connection;
    this.readTimeoutMs = readTimeoutMs;
  }

  /**
   * Forwards a write request to its first target.
   * @param awaitReply whether the target sends an answer, which it does only for clients' requests
   * @returns the mirror and its answer, which is undefined if `awaitReply` is false. Rejects when the target cannot be
   * reached
   */
  static async open(
    service: TransferService,
    request: OpWriteBlockProto,
    awaitReply: boolean,
  ): Promise<{ mirror: Mirror; reply: BlockOpResponseProto | undefined }> {
    const target = request.targets[0] as DatanodeInfoProto;
    const { readTimeoutMs } = service.settings;
    const timeoutMs = readTimeoutMs + TIMEOUT_EXTENSION_MS * request.targets.length;
    const connection = await connectToPeer(service, target.id, request.header.baseHeader.token, timeoutMs);
    try {
      connection.sendOp(Op.WRITE_BLOCK, OpWriteBlockProto, withoutFirstTarget(request));
      const reply = awaitReply ? await connection.nextMessage(BlockOpResponseProto) : undefined;
      return { mirror: new Mirror(connection, readTimeoutMs, service.latencies.packetAck), reply };
    } catch (error) {
      connection.destroy();
      throw error;
    }
  }

  /** @param answers whether the next datanode acknowledges packets */
  listen(listener: MirrorListener, answers: boolean): void {
    this.listener = listener;
    if (answers) this.expectAcks(listener);
    this.connection.whenLost((error) => listener.mirrorLost(error));
  }

  /** True when the data that waits for the next datanode is at most `part` of the limit, so that more can be sent. */
  hasRoom(part: number): boolean {
    return this.unsentBytes <= this.connection.allowanceBytes * UNSENT_PART * part;
  }

  /**
   * True when nothing was sent for so long that the next datanode may think that this datanode, or one before it, has
   * failed.
   */
  get isAckOverdue(): boolean {
    return this.unsentBytes === 0 && !this.connection.hasSentWithin(this.readTimeoutMs * SILENT_PART);
  }

  private expectAcks(listener: MirrorListener): void {
    this.connection.expectAnswers();
    this.connection.pull(() => {
      const acks: PipelineAckProto[] = [];
      for (;;) {
        const ack = this.connection.inbound.nextMessage(PipelineAckProto);
        if (ack === null) break;
        acks.push(ack);
        if (ack.seqno !== this.timed?.seqno) continue;
        this.ackSeconds.observe((this.connection.context.clock.monotonicMs() - this.timed.sentMs) / 1000);
        this.timed = null;
      }
      if (acks.length > 0) listener.mirrorAcks(acks);
    });
  }

  /** Sends the packet unchanged. Keeps its memory until the kernel has accepted it. */
  forward(packet: Packet): void {
    packet.retain();
    this.unsent.push(packet);
    this.unsentBytes += packet.lengthBytes;
    this.times.packets++;
    this.timed ??= { seqno: packet.seqno, sentMs: this.connection.context.clock.monotonicMs() };
    this.connection.send(packet.bytes, this.sent);
  }

  /**
   * Packets are sent in order, and so these calls come in the same order. After the connection is lost, the order does
   * not matter.
   */
  private readonly sent = (): void => {
    const packet = this.unsent.shift()!;
    this.unsentBytes -= packet.lengthBytes;
    packet.release();
    if (this.unsentBytes === 0 && this.waitingSinceMs >= 0) {
      this.times.waitedMs += this.connection.context.clock.monotonicMs() - this.waitingSinceMs;
      this.waitingSinceMs = -1;
    }
    this.connection.took();
    this.listener?.onMirrorDrained();
  };

  hold(): void {
    this.connection.hold();
  }

  /** PERF: reads the clock only when the kernel does not accept everything at once. */
  flush(): void {
    this.connection.flush();
    if (this.waitingSinceMs < 0 && this.connection.waitingBytes > 0) {
      this.waitingSinceMs = this.connection.context.clock.monotonicMs();
    }
  }

  end(): void {
    this.connection.end();
  }

  /** Resolves when the memory of all data to send is no longer in use. */
  async destroy(): Promise<void> {
    this.connection.destroy();
    await this.connection.gone();
  }
}

/** The request for the next datanode. Its own values come from the lists for the targets (Sender.writeBlock). */
function withoutFirstTarget(request: OpWriteBlockProto): OpWriteBlockProto {
  return {
    ...request,
    targets: request.targets.slice(1),
    // The Go client does not count the first datanode.
    pipelineSize: Math.max(request.pipelineSize, request.targets.length + 1),
    storageType: request.targetStorageTypes[0],
    targetStorageTypes: request.targetStorageTypes.slice(1),
    pinning: request.targetPinnings[0] ?? false,
    targetPinnings: request.targetPinnings.slice(1),
    storageId: request.targetStorageIds[0],
    targetStorageIds: request.targetStorageIds.slice(1),
  };
}
