import type { ErasureCodingPolicy } from '@rfs/protocol/erasure-coding';
import { refusalError } from '@rfs/protocol/exceptions';
import type { ExtendedBlockProto } from '@rfs/protocol/messages';
import { ErasureCoder } from '../erasure-coder/index.js';
import { BlockGroupWriter } from './block-group-writer.js';
import type { BlockWriter, BlockWriterOptions, SyncOptions } from './block-writer.js';
import { ExcludedNodes } from './excluded-nodes.js';
import type { InternalBlockPackets } from './internal-block-writer.js';
import { addBlock } from './namenode-calls.js';
import { computePacketSize, OutgoingPacketPool } from './outgoing-packet.js';

/**
 * Writes an erasure-coded file (DFSStripedOutputStream). It collects a stripe, computes its parity and sends each cell
 * to its internal block. It holds one stripe, and the packets that are not acknowledged.
 */
export class StripedWriter implements BlockWriter {
  private readonly options: BlockWriterOptions;
  private readonly policy: ErasureCodingPolicy;
  private readonly coder: ErasureCoder;
  private readonly excluded: ExcludedNodes;
  private readonly packets: InternalBlockPackets;
  private readonly stripe: Buffer;
  private filledBytes = 0;
  private group: BlockGroupWriter | undefined;
  /** The last finished group, or the last one before an append. */
  private previous: ExtendedBlockProto | undefined;
  private failure: Error | undefined;

  /** Throws if the policy cannot be written with these options. */
  constructor(options: BlockWriterOptions, policy: ErasureCodingPolicy) {
    const { path, settings, clock, writePacketBytes, bytesPerChecksum } = options;
    this.coder = new ErasureCoder(policy);
    if (policy.cellSizeBytes % bytesPerChecksum !== 0) {
      const text = `dfs.bytes-per-checksum (${bytesPerChecksum}) must divide the cell size of ${policy.name}`;
      throw refusalError('IOException', `Cannot write ${path}: ${text}.`);
    }
    this.options = options;
    this.policy = policy;
    this.previous = options.previous;
    this.excluded = new ExcludedNodes(settings.excludedNodesExpiryMs, clock);
    const shape = computePacketSize(writePacketBytes, bytesPerChecksum);
    const maxInFlight = Math.ceil(settings.maximumPacketsInFlight / policy.dataUnits);
    this.packets = { shape, memory: new OutgoingPacketPool(shape), maxInFlight };
    this.stripe = Buffer.allocUnsafeSlow(policy.dataUnits * policy.cellSizeBytes);
  }

  async write(bytes: Uint8Array): Promise<void> {
    for (let at = 0; at < bytes.length;) {
      const piece = bytes.subarray(at, at + this.stripe.length - this.filledBytes);
      this.stripe.set(piece, this.filledBytes);
      this.filledBytes += piece.length;
      at += piece.length;
      if (this.filledBytes === this.stripe.length) await this.guarded(() => this.sendStripe());
    }
  }

  /**
   * The parity of a stripe is only known when the stripe is full. So nothing can be flushed (HDFS-7661), but the block
   * group can be ended.
   */
  async flush(_sync: boolean, { endBlock = false }: SyncOptions): Promise<void> {
    if (endBlock) await this.guarded(() => this.sendRest());
  }

  async finish(): Promise<ExtendedBlockProto | undefined> {
    await this.guarded(() => this.sendRest());
    return this.previous;
  }

  check(): void {
    if (this.failure !== undefined) throw this.failure;
  }

  fail(error: Error): void {
    this.failure ??= error;
    this.close();
  }

  close(): void {
    this.group?.abort();
    this.packets.memory.release();
  }

  /** After an error, nothing more is written. */
  private async guarded(action: () => Promise<void>): Promise<void> {
    this.check();
    try {
      await action();
    } catch (error) {
      this.fail(error as Error);
    }
    this.check();
  }

  private async sendStripe(): Promise<void> {
    const { dataUnits, parityUnits, cellSizeBytes } = this.policy;
    this.group ??= await this.nextGroup();
    this.check();
    const filled = this.stripe.subarray(0, this.filledBytes);
    const data = Array.from({ length: dataUnits }, (_, at) =>
      filled.subarray(at * cellSizeBytes, (at + 1) * cellSizeBytes),
    );
    const parityIndices = Array.from({ length: parityUnits }, (_, at) => dataUnits + at);
    const parity = this.coder.compute(
      new Map(data.map((cell, index) => [index, [cell]])),
      parityIndices,
      data[0]!.length,
    );
    await this.group.write([...data, ...parity], filled.length);
    this.filledBytes = 0;
    const roomBytes = dataUnits * this.options.blockSizeBytes - (this.group.block.numBytes ?? 0);
    if (roomBytes < this.stripe.length) await this.endGroup();
  }

  /** Sends the last, partial stripe of the group, and ends the group. */
  private async sendRest(): Promise<void> {
    if (this.filledBytes > 0) await this.sendStripe();
    await this.endGroup();
  }

  private async nextGroup(): Promise<BlockGroupWriter> {
    const located = await addBlock(this.options, this.previous, this.excluded.list());
    return new BlockGroupWriter(located, this.policy, this.options, this.packets);
  }

  private async endGroup(): Promise<void> {
    if (this.group === undefined) return;
    await this.group.finalize();
    for (const node of this.group.failedNodes) this.excluded.add(node);
    this.previous = this.group.block;
    this.group = undefined;
  }
}
