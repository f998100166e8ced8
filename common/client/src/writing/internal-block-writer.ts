import type { Timer } from '@rfs/base/env';
import {
  type LocatedBlockProto,
  OpWriteBlockProto_BlockConstructionStage as Stage,
  type TokenProto,
} from '@rfs/protocol/messages';
import { BlockInProgress } from './block-in-progress.js';
import { ConditionVariable } from './condition-variable.js';
import type { StreamerOptions } from './options.js';
import { createHeartbeatPacket, OutgoingPacket, type OutgoingPacketPool, type PacketSize } from './outgoing-packet.js';
import { Pipeline, type PipelineEvents, type PipelineFailure } from './pipeline.js';

/** The packets of all internal blocks of a file. */
export interface InternalBlockPackets {
  readonly shape: PacketSize;
  readonly memory: OutgoingPacketPool;
  /** The maximum number of unacknowledged packets per internal block. */
  readonly maxInFlight: number;
}

/**
 * Writes one internal block of a block group to its datanode (StripedDataStreamer). An internal block that fails is
 * abandoned, because it can be reconstructed from the others. The methods then do nothing. An internal block that gets
 * no bytes has no replica.
 */
export class InternalBlockWriter implements PipelineEvents {
  readonly located: LocatedBlockProto;
  /** Why the internal block was abandoned. */
  problem: string | undefined;
  private readonly options: StreamerOptions;
  private readonly packets: InternalBlockPackets;
  private readonly block: BlockInProgress;
  private readonly changes = new ConditionVariable();
  private readonly unacknowledged: OutgoingPacket[] = [];
  private pipeline: Pipeline | undefined;
  private heartbeatTimer: Timer | undefined;
  private seqno = 0;

  constructor(located: LocatedBlockProto, options: StreamerOptions, packets: InternalBlockPackets) {
    this.located = located;
    this.options = options;
    this.packets = packets;
    this.block = new BlockInProgress(located, Stage.PIPELINE_SETUP_CREATE);
  }

  /** True when the datanode has a replica that can be continued. */
  get isWriting(): boolean {
    return this.pipeline !== undefined;
  }

  /** Sends the next cell. The caller may reuse its memory when the promise resolves. */
  async write(cell: Uint8Array): Promise<void> {
    if (cell.length > 0 && this.block.sentBytes === 0) await this.connect(Stage.PIPELINE_SETUP_CREATE, 0);
    const { shape, memory, maxInFlight } = this.packets;
    for (let at = 0; at < cell.length && this.isWriting;) {
      const packet = new OutgoingPacket(
        memory.take(),
        shape,
        this.block.sentBytes,
        shape.chunks * shape.bytesPerChecksum,
        false,
      );
      at += packet.fill(cell, at);
      this.send(packet);
      if (this.unacknowledged.length > maxInFlight) await this.drain(maxInFlight);
    }
  }

  /** Waits until at most this many packets are not acknowledged. */
  async drain(packets = 0): Promise<void> {
    while (this.unacknowledged.length > packets && this.isWriting) await this.changes.next();
  }

  /** Gives the replica a new generation stamp. All packets must be acknowledged. */
  async restamp(generationStamp: number, token: TokenProto): Promise<void> {
    if (!this.isWriting) return;
    this.disconnect();
    this.block.token = token;
    await this.connect(Stage.PIPELINE_SETUP_STREAMING_RECOVERY, generationStamp);
    this.block.current = { ...this.block.current, generationStamp };
  }

  /** Requests the datanode to finalize the replica. All packets must be acknowledged. */
  async finalize(): Promise<void> {
    if (!this.isWriting) return;
    const last = new OutgoingPacket(this.packets.memory.take(), this.packets.shape, this.block.sentBytes, 0, true);
    last.sync = this.options.syncBlocks;
    this.send(last);
    await this.drain();
  }

  /** Abandons the internal block. */
  abort(problem: string): void {
    this.problem ??= problem;
    this.disconnect();
  }

  acknowledged(seqno: number): void {
    const packet = this.unacknowledged.shift();
    if (packet?.seqno !== seqno) {
      this.abort(`it acknowledged packet ${seqno} in the wrong order`);
      return;
    }
    this.block.acknowledged(packet.endInBlock);
    this.packets.memory.give(packet);
    if (packet.last) this.disconnect();
    this.changes.signal();
  }

  broken({ message }: PipelineFailure): void {
    this.abort(message);
  }

  private async connect(stage: Stage, newGenerationStamp: number): Promise<void> {
    if (this.problem !== undefined) return;
    const pipeline = await this.block.connect(this.options, this, stage, newGenerationStamp);
    if (!(pipeline instanceof Pipeline)) this.broken(pipeline);
    else if (this.problem !== undefined) pipeline.close();
    else {
      this.pipeline = pipeline;
      this.keepAlive(pipeline);
    }
  }

  private disconnect(): void {
    this.heartbeatTimer?.cancel();
    this.pipeline?.close();
    this.pipeline = undefined;
    this.changes.signal();
  }

  private send(packet: OutgoingPacket): void {
    packet.seqno = this.seqno++;
    this.unacknowledged.push(packet);
    this.block.sent(packet.endInBlock);
    this.pipeline?.send(packet);
  }

  private keepAlive(pipeline: Pipeline): void {
    this.heartbeatTimer = this.options.clock.setTimer(Math.max(1, this.options.settings.socketTimeoutMs / 2), () => {
      if (this.unacknowledged.length === 0) pipeline.sendBytes(createHeartbeatPacket());
      this.keepAlive(pipeline);
    });
  }
}
