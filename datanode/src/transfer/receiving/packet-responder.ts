import { assert } from '@rfs/base/assert';
import { RingBuffer } from '@rfs/base/collections';
import { type PipelineAckProto, Status } from '@rfs/protocol/messages';
import { ackFlagsOf, makeAck, type Packet, statusOfAckFlag, UNKNOWN_SEQNO } from '@rfs/protocol/transfer';

/** Hadoop's client sends 80 packets ahead of their acks. A sender that never waits must not fill the memory. */
const MAX_UNACKNOWLEDGED = 20_000;

/** The methods that the packet responder needs from its block receiver. */
export interface PacketResponderListener {
  /** Sends an ack to the previous datanode or client. */
  sendAck(ack: PipelineAckProto): void;
  /** Called when all datanodes of the pipeline have acknowledged the data below `endBytes`. */
  acknowledged(endBytes: number): void;
  /**
   * Called when all data is written here and downstream, and the last packet is here. Must finalize the replica, then call
   * `lastIsFinalized`.
   */
  lastIsReady(): void;
  /** Called after the last ack was sent. */
  complete(): void;
  /** Called when this datanode must leave the pipeline. */
  abandon(reason: string): void;
}

/**
 * The states follow each other in this order, but `broken` can follow any:
 * - `acknowledging`: packets are acknowledged as they become ready
 * - `finalizing`: only the last packet is left, and it waits until the replica is finalized
 * - `finalized`: the last packet is acknowledged as soon as the next datanode has acknowledged it
 * - `broken`: a datanode has failed or restarts. No more packets are acknowledged, and the client rebuilds the pipeline
 */
type ResponderState = 'acknowledging' | 'finalizing' | 'finalized' | 'broken';

interface Entry {
  readonly seqno: number;
  /** The position in the block where the packet's data ends; 0 for packets without data. */
  readonly endBytes: number;
  readonly last: boolean;
  readonly status: Status;
  /** The number of the sync that must complete first; 0 if there is none. */
  readonly syncNumber: number;
  packet: Packet | null;
}

/**
 * The packets of a pipeline that are not acknowledged yet, in order (BlockReceiver.PacketResponder). A packet is
 * acknowledged to the previous datanode when three conditions are met: it is on this disk, it was synced if that was
 * requested, and the next datanode has acknowledged it. The ack has our status first, then those of the later
 * datanodes.
 */
export class PacketResponder {
  private readonly listener: PacketResponderListener;
  private readonly hasDownstream: boolean;
  private readonly entries = new RingBuffer<Entry>();
  private readonly downstreamAcks = new RingBuffer<PipelineAckProto>();
  /** How many entries, from the oldest, are on disk. */
  private onDisk = 0;
  private heldBytes = 0;
  private state: ResponderState = 'acknowledging';

  constructor(listener: PacketResponderListener, hasDownstream: boolean) {
    this.listener = listener;
    this.hasDownstream = hasDownstream;
  }

  /** The number of bytes in memory that wait for the disk. */
  get waitingBytes(): number {
    return this.heldBytes;
  }

  /** Adds a packet. The responder releases the packet once it is on disk. */
  add(packet: Packet, status: Status, syncNumber: number): void {
    assert(this.state === 'acknowledging' || this.isBroken, 'a packet follows the last one');
    const endBytes = packet.dataLength === 0 ? 0 : packet.offset + packet.dataLength;
    this.entries.push({ seqno: packet.seqno, endBytes, last: packet.last, status, syncNumber, packet });
    this.heldBytes += packet.lengthBytes;
  }

  /** Records that all data below `lengthBytes` is on disk and that `syncsDone` syncs have completed. */
  written(lengthBytes: number, syncsDone: number): void {
    for (;;) {
      const entry = this.entries.at(this.onDisk);
      const bad = entry?.status !== Status.SUCCESS;
      if (entry === undefined || (!bad && entry.endBytes > lengthBytes) || entry.syncNumber > syncsDone) break;
      this.heldBytes -= entry.packet?.lengthBytes ?? 0;
      entry.packet?.release();
      entry.packet = null;
      this.onDisk++;
    }
    this.advance();
    if (this.onDisk > MAX_UNACKNOWLEDGED) this.listener.abandon('the sender does not wait for its acks');
  }

  /** Processes acks from the next datanode. */
  onDownstreamAck(acks: readonly PipelineAckProto[]): void {
    for (const ack of acks) {
      if (this.isBroken) return;
      if (ack.seqno === UNKNOWN_SEQNO) this.breakWith(ackFlagsOf(ack));
      else this.downstreamAcks.push(ack);
    }
    this.advance();
    if (this.downstreamAcks.length > this.entries.length)
      this.listener.abandon('the next datanode sent more acks than it got packets');
  }

  /**
   * Handles the disconnection of the next datanode. The client is notified immediately by an ack without a sequence
   * number, and rebuilds the pipeline. A disconnection after the last packet was acknowledged is not an error.
   */
  downstreamLost(): void {
    const newest = this.entries.at(this.entries.length - 1);
    const complete = newest?.last === true && this.downstreamAcks.length >= this.entries.length;
    if (!this.isBroken && !complete) this.breakWith([Status.ERROR]);
  }

  /** Tells the client that this datanode restarts (BlockReceiver.sendOOB), unless the block is about to be complete. */
  announceRestart(): void {
    if (this.state === 'acknowledging') this.breakWith([], Status.OOB_RESTART);
  }

  /** True while a packet awaits its ack. */
  get hasPackets(): boolean {
    return this.entries.length > 0;
  }

  get isBroken(): boolean {
    return this.state === 'broken';
  }

  /** Completes {@link PacketResponderListener.lastIsReady}. */
  lastIsFinalized(): void {
    if (this.isBroken) return;
    assert(this.state === 'finalizing', 'a replica was finalized before its last packet was ready');
    this.state = 'finalized';
    this.advance();
  }

  /** Releases all memory. No more packets are acknowledged. */
  drop(): void {
    for (let entry = this.entries.shift(); entry !== undefined; entry = this.entries.shift()) entry.packet?.release();
    this.downstreamAcks.clear();
    this.onDisk = 0;
    this.heldBytes = 0;
  }

  /**
   * Sends an ack without a sequence number, which identifies the datanode that has failed or is restarting. Each
   * upstream datanode adds its own status.
   */
  private breakWith(below: readonly number[], own: Status = Status.SUCCESS): void {
    this.state = 'broken';
    this.listener.sendAck(makeAck(UNKNOWN_SEQNO, [own, ...below]));
  }

  private advance(): void {
    while (this.onDisk > 0 && (this.state === 'acknowledging' || this.state === 'finalized')) {
      const entry = this.entries.peek()!;
      let flags: number[] = [entry.status];
      const isToFinalize = entry.last && entry.status === Status.SUCCESS && this.state === 'acknowledging';
      // PERF: an empty last packet adds nothing to the data that all have acknowledged, so all can finalize at the same time.
      if (this.hasDownstream && entry.status === Status.SUCCESS && !(isToFinalize && entry.endBytes === 0)) {
        const ack = this.downstreamAcks.peek();
        if (ack === undefined) return;
        if (ack.seqno !== entry.seqno) {
          this.listener.abandon(`seqno: expected=${entry.seqno}, received=${ack.seqno}`);
          return;
        }
        flags = flags.concat(ackFlagsOf(ack));
        if (statusOfAckFlag(flags[1]!) === Status.ERROR_CHECKSUM) {
          // The next datanode found errors in the data that came from here, so this datanode has the problem, not the
          // next one.
          this.listener.abandon('the next datanode reported that the data sent by this one is corrupt');
          return;
        }
      }
      if (isToFinalize) {
        this.state = 'finalizing';
        this.listener.lastIsReady();
        return;
      }
      this.entries.shift();
      this.downstreamAcks.shift();
      this.onDisk--;
      if (flags.every((flag) => statusOfAckFlag(flag) === Status.SUCCESS)) this.listener.acknowledged(entry.endBytes);
      this.listener.sendAck(makeAck(entry.seqno, flags));
      if (entry.status === Status.ERROR_CHECKSUM) {
        this.listener.abandon('a received packet was corrupt');
        return;
      }
      if (entry.last) {
        this.listener.complete();
        return;
      }
    }
  }
}
