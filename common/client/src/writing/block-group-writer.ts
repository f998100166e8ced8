import { type ErasureCodingPolicy, MISSING_DATANODE_PLACEHOLDER } from '@rfs/protocol/erasure-coding';
import { refusalError } from '@rfs/protocol/exceptions';
import type { DatanodeInfoProto, ExtendedBlockProto, LocatedBlockProto } from '@rfs/protocol/messages';
import { internalBlocksOf } from '../reading/index.js';
import { formatDatanodeAddress } from './block-in-progress.js';
import { type InternalBlockPackets, InternalBlockWriter } from './internal-block-writer.js';
import type { StreamerOptions } from './options.js';

/**
 * Writes one block group. Writing continues while at most `parityUnits` internal blocks have failed. After each
 * failure, the remaining internal blocks get a new generation stamp, so that the failed one's replica becomes stale
 * (DFSStripedOutputStream.checkStreamerFailures).
 */
export class BlockGroupWriter {
  /** Its length is the number of bytes of the file that were written to it. */
  block: ExtendedBlockProto;
  private readonly policy: ErasureCodingPolicy;
  private readonly options: StreamerOptions;
  /** The writers by internal block index. Undefined where the namenode allocated no datanode. */
  private readonly internalBlocks: readonly (InternalBlockWriter | undefined)[];
  /** How many failed internal blocks the namenode knows of. */
  private reportedFailures = 0;

  constructor(
    located: LocatedBlockProto,
    policy: ErasureCodingPolicy,
    options: StreamerOptions,
    packets: InternalBlockPackets,
  ) {
    this.block = { ...located.b, numBytes: 0 };
    this.policy = policy;
    this.options = options;
    const internalBlocks = internalBlocksOf({ ...located, b: this.block }, policy);
    this.internalBlocks = internalBlocks.map(
      ([replica]) => replica && new InternalBlockWriter(replica, options, packets),
    );
  }

  get failedNodes(): DatanodeInfoProto[] {
    return this.failed.flatMap(({ located }) => located.locs);
  }

  /** Writes a stripe with `dataBytes` bytes of the file. `cells` has one for each internal block. */
  async write(cells: readonly Uint8Array[], dataBytes: number): Promise<void> {
    await this.each((internalBlock, index) => internalBlock.write(cells[index]!));
    this.block = { ...this.block, numBytes: (this.block.numBytes ?? 0) + dataBytes };
    await this.recover();
  }

  /** Finalizes the internal blocks. One that fails at this point has all its bytes, so its replica need not become stale. */
  async finalize(): Promise<void> {
    await this.each((internalBlock) => internalBlock.drain());
    await this.recover();
    await this.each((internalBlock) => internalBlock.finalize());
    this.requireEnoughWriters();
  }

  abort(): void {
    for (const internalBlock of this.internalBlocks) internalBlock?.abort('the writer was stopped');
  }

  private get failed(): InternalBlockWriter[] {
    return this.internalBlocks.filter(
      (internalBlock): internalBlock is InternalBlockWriter => internalBlock?.problem !== undefined,
    );
  }

  private async each(action: (internalBlock: InternalBlockWriter, index: number) => Promise<void>): Promise<void> {
    await Promise.all(this.internalBlocks.map((internalBlock, index) => internalBlock && action(internalBlock, index)));
  }

  private async recover(): Promise<void> {
    const { namenodes, clientName } = this.options;
    this.requireEnoughWriters();
    while (this.failed.length > this.reportedFailures) {
      await this.each((internalBlock) => internalBlock.drain());
      this.reportedFailures = this.failed.length;
      const oldBlock = this.block;
      const { block: fresh } = await namenodes.call('updateBlockForPipeline', { block: oldBlock, clientName });
      const { generationStamp } = fresh.b;
      // The response may lack locations. Its tokens are needed because only they allow the new generation stamp.
      const tokenOf = (index: number) =>
        fresh.blockTokens[fresh.blockIndices?.indexOf(index) ?? -1] ?? fresh.blockToken;
      await this.each((internalBlock, index) => internalBlock.restamp(generationStamp, tokenOf(index)));
      this.requireEnoughWriters();
      this.block = { ...oldBlock, generationStamp };
      const writing = this.internalBlocks.map((internalBlock) =>
        internalBlock?.isWriting ? internalBlock.located : undefined,
      );
      await namenodes.call('updatePipeline', {
        clientName,
        oldBlock,
        newBlock: this.block,
        newNodes: writing.map((internalBlock) => internalBlock?.locs[0]?.id ?? MISSING_DATANODE_PLACEHOLDER),
        storageIDs: writing.map((internalBlock) => internalBlock?.storageIDs[0] ?? ''),
      });
    }
  }

  private requireEnoughWriters(): void {
    const problems = this.internalBlocks.flatMap((internalBlock, index) => {
      if (internalBlock === undefined) return [`no datanode for internal block ${index}`];
      return internalBlock.problem === undefined
        ? []
        : [`${formatDatanodeAddress(internalBlock.located.locs[0]!)}: ${internalBlock.problem}`];
    });
    const { parityUnits } = this.policy;
    if (problems.length <= parityUnits) return;
    const text = `Failed: the number of failed blocks = ${problems.length} > the number of parity blocks = ${parityUnits}`;
    throw refusalError('IOException', `${text} in ${this.options.path} (${problems.join('; ')})`);
  }
}
