import { assert } from '@rfs/base/assert';
import { ByteWriter } from '@rfs/base/bytes';
import { Step } from '@rfs/base/slow-operations';
import type { PipelineAckProto } from '@rfs/protocol/messages';
import { PipelineAckProto as PipelineAckCodec, Status } from '@rfs/protocol/messages';
import {
  type ConnectionLost,
  type DataConnection,
  HEARTBEAT_SEQNO,
  makeAck,
  type Packet,
  writeDelimitedMessage,
} from '@rfs/protocol/transfer';
import { ABANDONED, type ChecksumFormat, ChecksumType, checksumsOf, findBadChunk } from '../../store/index.js';
import type { ClientTrafficShare } from '../fair-share.js';
import type { TransferTimer } from '../transfer-timer.js';
import type { DownstreamDatanode, DownstreamListener } from './downstream.js';
import { FinalWriterCheck, type FinalWriterCheckListener, type FinalWriterCheckOptions } from './final-writer-check.js';
import { type HeartbeatAckSource, HeartbeatAcks } from './heartbeat-acks.js';
import { PacketResponder, type PacketResponderListener } from './packet-responder.js';
import { SocketReadCoalescer } from './read-coalescer.js';
import type { PipelineReplicaWriter, ReplicaInPipeline, WritePlan } from './replica-in-pipeline.js';

/** Reading pauses when buffered data reaches its limit, and resumes when it falls to this fraction of the limit. */
const RESUME_FRACTION = 1 / 2;
/** After a failure, the sender has this long to read its last acks. A recovery or a deletion may be waiting. */
const LAST_ACKS_MS = 1000;

/**
 * - `opening`: the replica and the connection to the next datanode are being opened
 * - `receiving`: packets are read
 * - `draining`: the last packet or a corrupt one has arrived, and the remaining acks are awaited
 * - `completed`, `failed`: the transfer has ended
 */
type ReceiverState = 'opening' | 'receiving' | 'draining' | 'completed' | 'failed';
const TRANSITIONS: Readonly<Record<ReceiverState, readonly ReceiverState[]>> = {
  opening: ['receiving', 'failed'],
  receiving: ['draining', 'failed'],
  draining: ['completed', 'failed'],
  completed: [],
  failed: [],
};

/**
 * Whether the source connection is read. It is paused while too much data waits for the disk or the next datanode
 * (`backlogged`), and while the client waits for its share of the bandwidth (`throttled`).
 */
type Flow = 'reading' | 'backlogged' | 'throttled';

interface ReceiverOptions {
  /** How to complete the replica after the last packet. */
  readonly plan: WritePlan;
  /** The BLAKE3 digest that the whole replica must have. */
  readonly expectedDigest: Uint8Array | undefined;
  /** The connection that sends the packets. */
  readonly source: DataConnection;
  /** The format of the sender's checksums. */
  readonly format: ChecksumFormat;
  /** True for clients' pipelines: acks are sent back on the source connection. */
  readonly acks: boolean;
  /** For how long heartbeat acks are sent while an ack is late. Undefined if the sender does not accept them. */
  readonly heartbeatsForMs?: number | undefined;
  /** The user of the sender's token, and the length that it allows. The tokens of daemons have neither. */
  readonly user?: string | undefined;
  readonly maxBytes?: number;
  /** The check that begins when the last packet has arrived. The replica is finalized only if it succeeds. */
  readonly writerCheck?: FinalWriterCheckOptions | undefined;
  /** True when the data comes from a client, and goes to no other datanode. */
  readonly isOnlyReplica: boolean;
  /** Applies only to a client's pipeline, because the store syncs every copy. */
  readonly syncOnClose: boolean;
  /** A new replica that is shorter is not synced at its end, because the store puts it into the write-ahead log. */
  readonly loggedBelowBytes: number;
  /** The client's bandwidth share. When `take` returns false, reading pauses until its `resume` callback is called. */
  readonly share: Pick<ClientTrafficShare, 'client' | 'take'> & { readonly isLimited?: boolean };
  readonly timer?: TransferTimer;
  readonly wait: (delayMs: number, action: () => void) => void;
  /** Called when data does not match its checksums. */
  readonly onCorruption?: () => void;
}

/**
 * Receives a block (BlockReceiver). Each packet is checked, forwarded, written and acknowledged. The replica of a
 * client's pipeline is finalized before its last ack is sent. A copy is finalized when its last packet is on disk.
 * Backpressure: it stops reading while the disk or the next datanode is behind.
 */
export class BlockReceiver
  implements
    PipelineReplicaWriter,
    PacketResponderListener,
    DownstreamListener,
    HeartbeatAckSource,
    FinalWriterCheckListener
{
  readonly user: string | undefined;
  readonly client: string;
  readonly timer: TransferTimer | undefined;
  private readonly options: ReceiverOptions;
  private readonly responder: PacketResponder;
  private readonly acks = new ByteWriter(512);
  private readonly heartbeats: HeartbeatAcks | undefined;
  private inPipeline: ReplicaInPipeline | null = null;
  private coalescer: SocketReadCoalescer | null = null;
  private ackedBytes = 0;
  /** The packet whose ack ends the timer's interval; undefined if the next packet is to be chosen. */
  private timedSeqno: number | undefined;
  /** True once a packet other than a heartbeat was acknowledged. */
  private hasAckedPacket = false;
  private state: ReceiverState = 'opening';
  private flow: Flow = 'reading';
  /** Null if there is no next datanode, or it has disconnected. */
  private downstream: DownstreamDatanode | null = null;
  /** The bytes that arrived while the receiver was throttled. */
  private uncountedBytes = 0;
  /** True if the sync at the end is left to the store. */
  private needsSync = false;
  private writerCheck: FinalWriterCheck | undefined;
  /** Set when the replica is being closed, after success or failure. */
  private closing: Promise<void> | null = null;
  private resolve!: () => void;
  private reject!: (error: Error) => void;
  private readonly done: Promise<void>;

  constructor(options: ReceiverOptions, hasDownstream: boolean) {
    this.options = options;
    this.user = options.user;
    this.timer = options.timer;
    this.client = options.share.client;
    this.responder = new PacketResponder(this, options.acks && hasDownstream);
    if (options.heartbeatsForMs !== undefined)
      this.heartbeats = new HeartbeatAcks(options.source.context.clock, options.heartbeatsForMs, this);
    this.done = new Promise((resolve, reject) => {
      this.resolve = resolve;
      this.reject = reject;
    });
    // The caller awaits this promise later. Until then, a failure must not count as an unhandled rejection.
    this.done.catch(() => undefined);
  }

  /** Called with the opened replica. */
  opened(replica: ReplicaInPipeline): void {
    this.inPipeline = replica;
    if (this.state === 'failed') this.closing = this.closing!.then(() => replica.endWrite(ABANDONED));
  }

  /** Receives all data. Resolves when the replica has its final state, and rejects when the transfer has failed. */
  async receive(downstream: DownstreamDatanode | null): Promise<void> {
    this.start(downstream);
    await this.done;
  }

  private start(downstream: DownstreamDatanode | null): void {
    this.downstream = downstream;
    if (this.state === 'failed') {
      this.dropDownstream();
      return;
    }
    this.enter('receiving');
    this.timer?.endInterval();
    this.updateStep();
    const { source, isOnlyReplica } = this.options;
    const { writer } = this.replica;
    this.coalescer = new SocketReadCoalescer(source, source.context.network, writer, isOnlyReplica);
    this.ackedBytes = writer.lengthBytes;
    downstream?.listen(this, this.options.acks);
    source.pull(() => this.receivePackets());
    source.whenLost((error) => {
      // After all data has arrived, the sender of a copy or a client that died may close the connection.
      if (this.state === 'receiving' || this.responder.isBroken) this.fail(error);
    });
  }

  /** ReplicaOwner: another operation needs the replica. */
  async stop(): Promise<void> {
    this.fail(new Error('the replica was taken over'));
    await this.closing;
  }

  /**
   * Sends the restart ack. The connection stays open until the client closes it, because a reset could overtake the ack.
   * @param isCertain false if this datanode may not return. A client on this host would wait 30 s for it, so only an idle
   * client then gets the ack: Hadoop's client gives up after five recoveries without an acknowledged packet in between,
   * and does not count those that follow this ack (DataStreamer.processDatanodeOrExternalError)
   */
  announceRestart(isCertain: boolean): void {
    if (!this.options.acks || this.state !== 'receiving' || (this.hasAckedPacket && !isCertain)) return;
    this.responder.announceRestart();
    this.flushAcks();
  }

  batchStarted(): void {
    this.updateStep();
  }

  written(lengthBytes: number): void {
    this.responder.written(lengthBytes, this.replica.writer.syncsDone);
    this.flushAcks();
    this.resumeIfRoom();
  }

  downstreamAcks(acks: readonly PipelineAckProto[]): void {
    this.responder.onDownstreamAck(acks);
    this.flushAcks();
    this.updateStep();
  }

  onDownstreamDrained(): void {
    this.resumeIfRoom();
  }

  /**
   * Handles the disconnection of the next datanode. A copy continues without it. In a client's pipeline the next
   * datanode is reported as failed, unless the client or this datanode caused the disconnection.
   */
  downstreamLost(error: ConnectionLost): void {
    if (this.downstream === null || this.hasEnded) return;
    // After the last packet, the next datanode expects nothing more.
    const isOwnFault = this.state === 'receiving' && error.hungUp && this.downstream.isAckOverdue;
    this.dropDownstream();
    if (this.options.acks) {
      if (isOwnFault) {
        this.fail(new Error('the next datanode received nothing for too long and closed the connection'));
        return;
      }
      this.responder.downstreamLost();
      this.flushAcks();
      if (this.responder.isBroken && this.options.source.isLost)
        this.fail(new Error('both neighbours have disconnected'));
    }
    // Resume reading, because a paused connection would not notice that it was closed.
    this.resumeIfRoom();
  }

  failed(error: Error): void {
    this.replica.diskFailed(error);
    this.fail(error);
  }

  sendAck(ack: PipelineAckProto): void {
    this.hasAckedPacket ||= ack.seqno >= 0;
    if (ack.seqno === this.timedSeqno) {
      this.timedSeqno = undefined;
      this.timer?.endInterval();
    }
    this.heartbeats?.packetAcknowledged();
    if (this.options.acks && !this.hasEnded) writeDelimitedMessage(this.acks, PipelineAckCodec, ack);
  }

  /** While reading is paused, packets may wait in the socket. */
  get owesAck(): boolean {
    return !this.responder.isBroken && (this.responder.hasPackets || this.flow !== 'reading');
  }

  sendHeartbeatAck(): void {
    writeDelimitedMessage(this.acks, PipelineAckCodec, makeAck(HEARTBEAT_SEQNO, [Status.SUCCESS]));
    this.flushAcks();
  }

  get awaitsSuccessor(): boolean {
    return this.options.acks && this.downstream !== null && Number.isFinite(this.downstream.awaitedSinceMs);
  }

  postponeTimeouts(): void {
    this.downstream?.postponeTimeout();
    this.heartbeats?.postponeDeadline();
  }

  failWriterCheck(error: Error): void {
    this.fail(error);
  }

  acknowledged(endBytes: number): void {
    this.ackedBytes = Math.max(this.ackedBytes, endBytes);
    this.replica.writer.progress.acknowledge(endBytes);
  }

  lastIsReady(): void {
    if (this.closing !== null) return;
    if (this.writerCheck?.isConfirmed === false) return void this.writerCheck.ended.then(() => this.lastIsReady());
    this.timer?.enter(Step.disk);
    const { plan, expectedDigest } = this.options;
    this.closing = this.replica.endWrite({ needsSync: this.needsSync, ...plan }, expectedDigest);
    this.closing.then(
      () => {
        if (this.awaitsSuccessor) this.timer?.enter(Step.nextDatanode);
        this.responder.lastIsFinalized();
      },
      (error: Error) => this.fail(error),
    );
  }

  complete(): void {
    if (this.hasEnded) return;
    this.enter('completed');
    this.flushAcks();
    this.options.source.pull(null);
    this.downstream?.end();
    this.responder.drop();
    this.resolve();
  }

  abandon(reason: string): void {
    this.fail(new Error(reason));
  }

  private enter(state: ReceiverState): void {
    assert(TRANSITIONS[this.state].includes(state), `a block receiver that is ${this.state} cannot become ${state}`);
    this.state = state;
    if (!this.hasEnded) return;
    this.heartbeats?.stop();
    this.writerCheck?.stop();
  }

  private get hasEnded(): boolean {
    return this.state === 'completed' || this.state === 'failed';
  }

  /** Sends the acks that were collected, with one write. */
  private flushAcks(): void {
    if (this.acks.offset === 0) return;
    // PERF: a small copy comes from Node's pool, and costs much less than new memory.
    const bytes = Buffer.from(this.acks.written());
    this.acks.reset();
    this.options.source.send(bytes);
  }

  /** Handles all received data, also while reading is paused, so that no segment is left half read. */
  private receivePackets(): void {
    const { downstream } = this;
    const { source } = this.options;
    downstream?.hold();
    try {
      while (this.state === 'receiving') {
        const packet = source.inbound.nextPacket();
        if (packet === null) break;
        this.receivePacket(packet);
      }
    } finally {
      downstream?.flush();
    }
    if (this.state === 'receiving') this.coalescer!.endOfRead();
    else {
      // Discard any data after the last packet or a corrupt one.
      if (source.inbound.buffered > 0) source.inbound.discard();
      this.coalescer!.stop();
    }
    this.updateStep();
    if (source.waitingBytes > source.allowanceBytes) this.fail(new Error('the sender does not read its responses'));
  }

  private receivePacket(packet: Packet): void {
    const { writer } = this.replica;
    this.heartbeats?.packetReceived();
    const problem = this.whyMisplaced(packet);
    if (problem !== undefined) {
      packet.release();
      this.fail(new Error(problem));
      return;
    }
    const checksums = this.verifiedChecksums(packet);
    if (checksums === null) {
      this.options.onCorruption?.();
      this.enter('draining');
      this.responder.add(packet, Status.ERROR_CHECKSUM, 0);
      this.written(writer.progress.onDiskBytes);
      return;
    }
    this.timedSeqno ??= packet.seqno;
    this.downstream?.forward(packet);
    const isNew = packet.dataLength > 0 && this.write(packet, checksums);
    this.coalescer!.received(packet.dataLength, writer.lengthBytes - this.ackedBytes);
    if (packet.last && !this.hasEnded) {
      this.enter('draining');
      this.options.source.expectNothing();
      this.writerCheck = this.options.writerCheck && new FinalWriterCheck(this.options.writerCheck, this);
    }
    const closesSynced = packet.last && (packet.sync || this.options.syncOnClose || writer.hasSyncedBytes);
    this.needsSync = closesSynced && !writer.hasSyncedBytes && writer.lengthBytes < this.options.loggedBelowBytes;
    const syncNumber = (packet.sync || closesSynced) && !this.needsSync ? writer.sync(packet.last) : 0;
    this.responder.add(packet, Status.SUCCESS, syncNumber);
    if (!isNew) this.written(writer.progress.onDiskBytes);
    if (this.state !== 'receiving') return;
    this.uncountedBytes += packet.dataLength;
    if (this.flow !== 'throttled') this.takeShare();
    if (this.flow === 'reading' && !this.hasRoom(1)) this.pause('backlogged');
  }

  private takeShare(): void {
    const bytes = this.uncountedBytes;
    this.uncountedBytes = 0;
    if (!this.options.share.take(bytes, this.onShareGranted)) this.pause('throttled');
  }

  private readonly onShareGranted = (): void => {
    assert(this.flow === 'throttled', 'a block receiver gets a share that it has not requested');
    this.flow = 'backlogged';
    if (this.uncountedBytes > 0 && !this.hasEnded) this.takeShare();
    this.resumeIfRoom();
  };

  private whyMisplaced({ offset, dataLength }: Packet): string | undefined {
    const { lengthBytes } = this.replica.writer;
    const { maxBytes = Number.POSITIVE_INFINITY } = this.options;
    if (offset > lengthBytes) return `Received an out-of-sequence packet at offset ${offset}, expected ${lengthBytes}`;
    if (offset + dataLength <= maxBytes) return undefined;
    return `The block token allows ${maxBytes} bytes, the block size of the file. Ask the namenode for the next block`;
  }

  /** The checksums of the packet for the disk; null when the data does not match the received checksums. */
  private verifiedChecksums(packet: Packet): Uint8Array | null {
    const { format, source } = this.options;
    const disk = this.replica.writer.format;
    const { data, checksums } = packet;
    if (data.length === 0) return checksums;
    const sent = format.type !== ChecksumType.NULL && checksums.length > 0;
    if (sent && checksums.length !== Math.ceil(data.length / format.bytesPerChecksum) * 4) return null;
    if (sent && !source.inProcess && findBadChunk(format, data, checksums) >= 0) return null;
    const same = sent && disk.type === format.type && disk.bytesPerChecksum === format.bytesPerChecksum;
    return same ? checksums : checksumsOf(disk, data);
  }

  /**
   * Appends the new part of the packet, if there is any. After a recovery, a client may send data again that is already
   * here.
   */
  private write(packet: Packet, checksums: Uint8Array): boolean {
    const { writer } = this.replica;
    const { bytesPerChecksum } = writer.format;
    const have = writer.lengthBytes - packet.offset;
    if (have >= packet.dataLength) return false;
    const data = have === 0 ? packet.data : packet.data.subarray(have);
    if (packet.offset % bytesPerChecksum === 0) {
      const skipped = Math.floor(writer.lengthBytes / bytesPerChecksum) - packet.offset / bytesPerChecksum;
      writer.append(data, skipped === 0 ? checksums : checksums.subarray(skipped * 4));
      return true;
    }
    if ((packet.offset % bytesPerChecksum) + packet.dataLength > bytesPerChecksum) {
      this.fail(new Error(`a partial chunk must be sent in an individual packet (data length = ${packet.dataLength})`));
      return false;
    }
    // The received checksum covers only the part of the chunk that is in the packet.
    const sum = Buffer.allocUnsafeSlow(checksums.length === 0 ? 0 : 4);
    if (sum.length > 0) sum.writeUInt32BE(writer.sumAfter(data));
    writer.append(data, sum);
    return true;
  }

  private get replica(): ReplicaInPipeline {
    assert(this.inPipeline !== null, 'a packet was received before the replica was open');
    return this.inPipeline;
  }

  private pause(flow: Exclude<Flow, 'reading'>): void {
    if (this.flow === 'reading') this.options.source.pause();
    this.flow = flow;
  }

  /**
   * True while the data that waits for the disk or for the next datanode is at most the fraction `fraction` of the limit.
   */
  private hasRoom(fraction: number): boolean {
    const { downstream, responder, options } = this;
    if (responder.waitingBytes > options.source.allowanceBytes * fraction) return false;
    return downstream === null || downstream.hasRoom(fraction);
  }

  /** Tells the timer what the transfer waits for. If that is several things, the one that is nearest counts. */
  private updateStep(): void {
    const { timer, downstream, options } = this;
    if (timer === undefined || this.closing !== null || this.inPipeline === null) return;
    const { activity } = this.inPipeline.writer;
    if (this.flow === 'throttled' && options.share.isLimited === true) timer.enter(Step.bandwidthLimit);
    else if (activity !== 'idle') timer.enter(activity === 'syncing' ? Step.sync : Step.disk);
    else if (this.awaitsSuccessor || downstream?.hasRoom(RESUME_FRACTION) === false) timer.enter(Step.nextDatanode);
    else timer.enter(this.writerCheck?.isConfirmed === false ? Step.leader : Step.client);
  }

  private resumeIfRoom(): void {
    this.updateStep();
    if (this.flow !== 'backlogged' || this.hasEnded || !this.hasRoom(RESUME_FRACTION)) return;
    this.flow = 'reading';
    this.options.source.resume();
    if (this.state === 'draining') this.options.source.expectNothing();
  }

  /** Ends the transfer after an error. The replica stays for recovery, but an unfinished copy is removed. */
  private fail(error: Error): void {
    if (this.hasEnded) return;
    this.enter('failed');
    this.coalescer?.stop();
    const { source, wait } = this.options;
    source.pull(null);
    this.flushAcks();
    source.finish();
    if (source.waitingBytes > 0) wait(LAST_ACKS_MS, () => source.destroy());
    this.dropDownstream();
    this.closing = this.abort().then(() => this.reject(error));
  }

  private async abort(): Promise<void> {
    await this.options.source.gone();
    await this.inPipeline?.endWrite(ABANDONED);
    this.responder.drop();
  }

  private dropDownstream(): void {
    const { downstream } = this;
    this.downstream = null;
    void downstream?.destroy();
  }
}
