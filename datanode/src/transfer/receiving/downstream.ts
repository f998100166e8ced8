import { RingBuffer } from '@rfs/base/collections';
import type { Timer } from '@rfs/base/env';
import type { HistogramSeries } from '@rfs/base/metrics';
import {
  BlockOpResponseProto,
  type DatanodeInfoProto,
  OpWriteBlockProto,
  PipelineAckProto,
} from '@rfs/protocol/messages';
import { type ConnectionLost, type DataConnection, HEARTBEAT_SEQNO, Op, type Packet } from '@rfs/protocol/transfer';
import { connectToPeer } from '../handshake.js';
import type { DataTransferDeps } from '../service.js';
import type { DownstreamPacketLatency } from './peer-latencies.js';

/** The additional timeout for each downstream datanode (HdfsConstants.READ_TIMEOUT_EXTENSION). */
const TIMEOUT_EXTENSION_MS = 5000;
/** The fraction of a connection's buffer allowance that may wait for the next datanode, whose kernel buffers more. */
const UNSENT_FRACTION = 2 / 3;
/**
 * If nothing was sent for this fraction of the timeout, the next datanode may have closed the connection for that
 * reason (BlockReceiver).
 */
const IDLE_FRACTION = 0.9;

/** How long this datanode waits for the rest of the pipeline. Each datanode waits longer than the next one. */
export function pipelineTimeoutMs({ settings }: DataTransferDeps, { targets }: OpWriteBlockProto): number {
  return settings.readTimeoutMs + TIMEOUT_EXTENSION_MS * targets.length;
}

/** Gets the messages and events of the next datanode in a pipeline. */
export interface DownstreamListener {
  downstreamAcks(acks: readonly PipelineAckProto[]): void;
  /** The next datanode has accepted some of the data. */
  onDownstreamDrained(): void;
  downstreamLost(error: ConnectionLost): void;
}

/** The next datanode of a pipeline. */
export class DownstreamDatanode {
  readonly connection: DataConnection;
  readonly readTimeoutMs: number;
  /**
   * Since when the next ack is awaited, in monotonic ms; infinite while all packets are acknowledged. Heartbeats do not
   * count: nobody waits for them, and an idle writer survives only a few recoveries.
   */
  awaitedSinceMs = Number.POSITIVE_INFINITY;
  private unacknowledged = 0;
  private listener: DownstreamListener | null = null;
  /** Packets that the kernel has not accepted yet, in order. */
  private readonly unsent = new RingBuffer<Packet>();
  private unsentBytes = 0;
  /** How long it took until the kernel had accepted the packets. */
  readonly times: DownstreamPacketLatency = { packets: 0, waitedMs: 0 };
  /** Since when the kernel has not accepted all packets; -1 when it has. */
  private waitingSinceMs = -1;
  private readonly ackSeconds: HistogramSeries;
  /** The packet whose ack is being timed. */
  private timed: { readonly seqno: number; readonly sentMs: number } | null = null;

  /** @param connection a connection to the next datanode that has completed the write request. See also {@link open} */
  constructor(connection: DataConnection, readTimeoutMs: number, ackSeconds: HistogramSeries) {
    this.ackSeconds = ackSeconds;
    this.connection = connection;
    this.readTimeoutMs = readTimeoutMs;
  }

  /**
   * Forwards a write request to its first target.
   * @param awaitReply whether the target sends a response, which it does only for clients' requests
   * @returns the downstream connection and its response, which is undefined if `awaitReply` is false. Rejects when the
   * target cannot be reached
   */
  static async open(
    service: DataTransferDeps,
    request: OpWriteBlockProto,
    awaitReply: boolean,
  ): Promise<{ downstream: DownstreamDatanode; reply: BlockOpResponseProto | undefined }> {
    const target = request.targets[0] as DatanodeInfoProto;
    const { readTimeoutMs, clientTimeoutMs } = service.settings;
    const timeoutMs = pipelineTimeoutMs(service, request);
    const connecting = connectToPeer(service, target.id, request.header.baseHeader.token, timeoutMs);
    let unwatch!: () => void;
    let deadline: Timer | undefined;
    const dropped = new Promise<never>((_, reject) => {
      const destroy = (): void => reject(new Error('the datanode is silent'));
      unwatch = service.successors.watch(request, { awaitedSinceMs: service.clock.monotonicMs(), destroy });
      // No heartbeat ack can precede the response, and a client that times out blames the first datanode.
      if (awaitReply && clientTimeoutMs < readTimeoutMs) {
        deadline = service.clock.setTimer(clientTimeoutMs + TIMEOUT_EXTENSION_MS * request.targets.length, destroy);
      }
    });
    try {
      const connection = await Promise.race([connecting, dropped]);
      connection.sendOp(Op.WRITE_BLOCK, OpWriteBlockProto, withoutFirstTarget(request));
      const reply = awaitReply
        ? await Promise.race([connection.nextMessage(BlockOpResponseProto), dropped])
        : undefined;
      const downstream = new DownstreamDatanode(connection, readTimeoutMs, service.latencies.packetAck);
      void connection.gone().then(service.successors.watch(request, downstream));
      return { downstream, reply };
    } catch (error) {
      // After a drop, the connection may be established later.
      void Promise.allSettled([connecting.then((connection) => connection.destroy())]);
      throw error;
    } finally {
      unwatch();
      deadline?.cancel();
    }
  }

  /** @param sendsAcks true if the next datanode acknowledges packets */
  listen(listener: DownstreamListener, sendsAcks: boolean): void {
    this.listener = listener;
    if (sendsAcks) this.expectAcks(listener);
    this.connection.whenLost((error) => listener.downstreamLost(error));
  }

  /**
   * True when the data that waits for the next datanode is at most the fraction `fraction` of the limit, so that more can
   * be sent.
   */
  hasRoom(fraction: number): boolean {
    return this.unsentBytes <= this.connection.allowanceBytes * UNSENT_FRACTION * fraction;
  }

  /**
   * True when nothing was sent for so long that the next datanode may think that this datanode, or one before it, has
   * failed.
   */
  get isAckOverdue(): boolean {
    return this.unsentBytes === 0 && !this.connection.hasSentWithin(this.readTimeoutMs * IDLE_FRACTION);
  }

  /** The timeout for the next ack begins again. */
  postponeTimeout(): void {
    this.connection.expectResponses();
  }

  private expectAcks(listener: DownstreamListener): void {
    this.connection.expectResponses();
    this.connection.pull(() => {
      const acks: PipelineAckProto[] = [];
      for (;;) {
        const ack = this.connection.inbound.nextMessage(PipelineAckProto);
        if (ack === null) break;
        acks.push(ack);
        if (ack.seqno !== HEARTBEAT_SEQNO) this.unacknowledged--;
        if (ack.seqno !== this.timed?.seqno) continue;
        this.ackSeconds.observe((this.connection.context.clock.monotonicMs() - this.timed.sentMs) / 1000);
        this.timed = null;
      }
      if (acks.length === 0) return;
      this.awaitedSinceMs =
        this.unacknowledged > 0 ? this.connection.context.clock.monotonicMs() : Number.POSITIVE_INFINITY;
      listener.downstreamAcks(acks);
    });
  }

  /** Sends the packet unchanged. Keeps its memory until the kernel has accepted it. */
  forward(packet: Packet): void {
    packet.retain();
    this.unsent.push(packet);
    this.unsentBytes += packet.lengthBytes;
    this.times.packets++;
    this.timed ??= { seqno: packet.seqno, sentMs: this.connection.context.clock.monotonicMs() };
    if (packet.seqno !== HEARTBEAT_SEQNO && this.unacknowledged++ === 0) this.awaitedSinceMs = this.timed.sentMs;
    this.connection.send(packet.bytes, this.sent);
  }

  /** Called for each packet in the order of sending. After the connection is lost, the order does not matter. */
  private readonly sent = (): void => {
    const packet = this.unsent.shift()!;
    this.unsentBytes -= packet.lengthBytes;
    packet.release();
    if (this.unsentBytes === 0 && this.waitingSinceMs >= 0) {
      this.times.waitedMs += this.connection.context.clock.monotonicMs() - this.waitingSinceMs;
      this.waitingSinceMs = -1;
    }
    this.connection.recordSend();
    this.listener?.onDownstreamDrained();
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

  /** Closes the connection when all packets have been sent. No acknowledgement may be outstanding. */
  end(): void {
    this.connection.finish();
  }

  /** Closes the connection. Resolves when the buffers of all unsent packets are no longer in use. */
  async destroy(): Promise<void> {
    this.connection.destroy();
    await this.connection.gone();
  }
}

/**
 * Builds the request for the next datanode, whose values are the first entries of the target lists (Sender.writeBlock).
 */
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
