import type { Timer } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import { refusalError } from '@rfs/protocol/exceptions';
import {
  type ExtendedBlockProto,
  type LocatedBlockProto,
  OpWriteBlockProto_BlockConstructionStage as Stage,
} from '@rfs/protocol/messages';
import { BlockInProgress } from './block-in-progress.js';
import { ConditionVariable } from './condition-variable.js';
import { ExcludedNodes } from './excluded-nodes.js';
import type { StreamerOptions } from './options.js';
import { createHeartbeatPacket, type OutgoingPacket, type OutgoingPacketPool } from './outgoing-packet.js';
import type { Pipeline, PipelineEvents, PipelineFailure } from './pipeline.js';
import { PipelineRecovery } from './pipeline-recovery.js';

/**
 * Sends packets to the pipelines of a file's blocks, in order, and keeps them until they are acknowledged. When a
 * pipeline fails, it is recovered, and the packets that were not acknowledged are sent again (DataStreamer).
 */
export class DataStreamer implements PipelineEvents {
  private readonly options: StreamerOptions;
  private readonly memory: OutgoingPacketPool;
  private readonly changes = new ConditionVariable();
  private readonly excluded: ExcludedNodes;
  private queue: OutgoingPacket[] = [];
  private unacknowledged: OutgoingPacket[] = [];
  private block: BlockInProgress | undefined;
  /** The last finished block, or the last block before an append. */
  private previous: ExtendedBlockProto | undefined;
  private pipeline: Pipeline | undefined;
  private problem: PipelineFailure | undefined;
  /** How often the pipeline was recovered since the last acknowledgement. */
  private recoveries = 0;
  /** True until the latest block has been persisted with an fsync call to the namenode. */
  private unpersisted = false;
  private flushed = false;
  private failure: FailureError | undefined;
  private closed = false;
  private heartbeatTimer: Timer | undefined;
  private sentMs = 0;

  constructor(
    options: StreamerOptions,
    memory: OutgoingPacketPool,
    appendTo: LocatedBlockProto | undefined,
    previous: ExtendedBlockProto | undefined,
  ) {
    this.options = options;
    this.memory = memory;
    this.excluded = new ExcludedNodes(options.settings.excludedNodesExpiryMs, options.clock);
    this.previous = previous;
    if (appendTo !== undefined) this.block = new BlockInProgress(appendTo, Stage.PIPELINE_SETUP_APPEND);
    this.run().catch((error: unknown) => this.fail(error as Error));
  }

  /** Adds a packet. Resolves when there is room for another one. Throws if writing has failed. */
  async enqueue(packet: OutgoingPacket): Promise<void> {
    this.check();
    this.queue.push(packet);
    this.changes.signal();
    const limit = this.options.settings.maximumPacketsInFlight;
    while (this.queue.length + this.unacknowledged.length > limit) {
      await this.changes.next();
      this.check();
    }
  }

  /** Resolves when all packets so far are acknowledged. */
  async waitForAll(): Promise<void> {
    this.check();
    while (this.queue.length + this.unacknowledged.length > 0) {
      await this.changes.next();
      this.check();
    }
  }

  /** Requests the namenode to persist the file's blocks and, with `updateLength`, the current length. */
  async persist(updateLength: boolean, signal: AbortSignal | undefined): Promise<void> {
    this.flushed = true;
    if (!this.unpersisted && !updateLength) return;
    this.unpersisted = false;
    const { path: src, clientName: client, fileId, namenodes } = this.options;
    const lastBlockLength = this.lastBlock?.numBytes ?? -1;
    try {
      await namenodes.call('fsync', { src, client, lastBlockLength, fileId }, signal);
    } catch (error) {
      this.unpersisted = true;
      throw error;
    }
  }

  /** The last block of the file, with the bytes that are acknowledged. */
  get lastBlock(): ExtendedBlockProto | undefined {
    return this.block?.current ?? this.previous;
  }

  /** Throws if writing has failed. */
  check(): void {
    if (this.failure !== undefined) throw this.failure;
  }

  /** Stops writing with this error. Every later call throws it. */
  fail(error: Error): void {
    this.failure ??= error instanceof FailureError ? error : refusalError('IOException', error.stack ?? error.message);
    this.close();
  }

  close(): void {
    this.closed = true;
    this.heartbeatTimer?.cancel();
    this.pipeline?.close();
    this.pipeline = undefined;
    this.changes.signal();
  }

  acknowledged(seqno: number): void {
    const packet = this.unacknowledged[0];
    if (packet === undefined || packet.seqno !== seqno) {
      this.pipeline?.close();
      this.broken({ badIndex: 0, restarting: false, message: `it acknowledged packet ${seqno} in the wrong order` });
      return;
    }
    this.unacknowledged.shift();
    // After its last packet a pipeline has nothing more to send. So it is no failure when the datanode then closes the
    // connection.
    if (packet.last) this.pipeline?.close();
    if (this.block !== undefined) this.block.acknowledged(packet.endInBlock);
    this.recoveries = 0;
    this.memory.give(packet);
    this.changes.signal();
  }

  broken(problem: PipelineFailure): void {
    this.problem ??= problem;
    this.changes.signal();
  }

  private async run(): Promise<void> {
    while (!this.closed) {
      if (this.problem !== undefined) {
        await this.recover();
        continue;
      }
      const packet = this.queue[0];
      if (packet === undefined) {
        await this.changes.next();
        continue;
      }
      if (this.pipeline === undefined) {
        await this.prepare();
        continue;
      }
      if (packet.last) await this.sendLast(packet);
      else await this.send(packet);
    }
  }

  private async send(packet: OutgoingPacket): Promise<void> {
    this.queue.shift();
    this.unacknowledged.push(packet);
    this.block!.sent(packet.endInBlock);
    this.sentMs = this.options.clock.monotonicMs();
    const { pipeline } = this;
    if (pipeline !== undefined && !pipeline.send(packet)) await pipeline.drained();
  }

  /**
   * Sends the packet that ends a block after all packets before it are acknowledged. The block ends when this one is
   * acknowledged too.
   */
  private async sendLast(packet: OutgoingPacket): Promise<void> {
    await this.allAcknowledged();
    if (this.problem !== undefined || this.closed) return;
    this.block!.stage = Stage.PIPELINE_CLOSE;
    await this.send(packet);
    await this.allAcknowledged();
    if (this.problem === undefined && !this.closed) this.endBlock();
  }

  private async allAcknowledged(): Promise<void> {
    while (this.unacknowledged.length > 0 && this.problem === undefined && !this.closed) await this.changes.next();
  }

  private endBlock(): void {
    this.previous = this.block!.current;
    this.block = undefined;
    this.pipeline?.close();
    this.pipeline = undefined;
    this.heartbeatTimer?.cancel();
    this.heartbeatTimer = undefined;
    this.changes.signal();
  }

  /** Sets up a pipeline for the block that is appended to, or gets a new block with one. */
  private async prepare(): Promise<void> {
    const recovery = this.recovery();
    if (this.block === undefined) {
      const made = await recovery.newBlock(this.previous, this.excluded);
      this.block = made.block;
      this.adopt(made.pipeline);
    } else {
      this.adopt(await recovery.recover(this.block, undefined, { flushed: this.flushed }));
    }
    this.unpersisted = true;
  }

  private async recover(): Promise<void> {
    const problem = this.problem!;
    this.problem = undefined;
    this.pipeline?.close();
    this.pipeline = undefined;
    for (const packet of this.unacknowledged) packet.abandoned = true;
    this.queue = [...this.unacknowledged, ...this.queue];
    this.unacknowledged = [];
    const { settings } = this.options;
    if (!problem.restarting && ++this.recoveries > settings.pipelineRecoveryRetries) {
      const text = `Failing write. Tried pipeline recovery ${settings.pipelineRecoveryRetries} times without success.`;
      throw refusalError('IOException', `${text} Last error: ${problem.message}`);
    }
    const block = this.block!;
    const closing = block.stage === Stage.PIPELINE_CLOSE;
    const pipeline = await this.recovery().recover(block, problem, { flushed: this.flushed });
    this.unpersisted = true;
    if (closing) {
      // The datanodes finished the block while the pipeline was recovered, and may have closed the connection since. So
      // there is no need to send the last packet again.
      pipeline.close();
      this.problem = undefined;
      this.memory.give(this.queue.shift()!);
      this.endBlock();
    } else {
      this.adopt(pipeline);
    }
  }

  private recovery(): PipelineRecovery {
    return new PipelineRecovery(this.options, this, () => this.closed);
  }

  private adopt(pipeline: Pipeline): void {
    if (this.closed) {
      pipeline.close();
      return;
    }
    this.pipeline = pipeline;
    this.block!.stage = Stage.DATA_STREAMING;
    this.sentMs = this.options.clock.monotonicMs();
    this.sendHeartbeat();
  }

  /** When nothing else is sent, sends a heartbeat after half of the timeout, to show that this client is alive. */
  private sendHeartbeat(): void {
    const { clock, settings } = this.options;
    const everyMs = settings.socketTimeoutMs / 2;
    this.heartbeatTimer?.cancel();
    const silentMs = clock.monotonicMs() - this.sentMs;
    this.heartbeatTimer = clock.setTimer(Math.max(1, everyMs - silentMs), () => {
      if (this.pipeline === undefined) return;
      if (clock.monotonicMs() - this.sentMs >= everyMs) {
        this.pipeline.sendBytes(createHeartbeatPacket());
        this.sentMs = clock.monotonicMs();
      }
      this.sendHeartbeat();
    });
  }
}
