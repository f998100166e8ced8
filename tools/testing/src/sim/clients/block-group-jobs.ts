import { isFailure } from '@rfs/base/failure';
import type { BlockId } from '@rfs/base/ids';
import {
  ecPolicyToProto,
  internalBlockBytes,
  internalBlockId,
  MISSING_DATANODE_PLACEHOLDER,
  requiredDatanodeCount,
} from '@rfs/protocol/erasure-coding';
import type { LocatedBlockProto } from '@rfs/protocol/messages';
import {
  expectedInternalBlockContent,
  internalBlocksOf,
  SIM_EC_POLICY,
  STRIPE_BYTES,
} from '../model/model-block-groups.js';
import { assertInvariant } from '../world/invariant.js';
import type { SimDatanode } from '../world/types.js';
import {
  type ClientJobContext,
  callDatanodes,
  callNamenode,
  fromLocatedBlock,
  type SimClientBlock,
  type SimClientJob,
  toBlockProto,
  toSimDatanodes,
} from './steps.js';

/** A writer may pause this long between stripes. */
const STRIPE_PAUSE_MS = 600;
/** One in this many writers dies before a stripe. */
const DIES_ONE_IN = 16;
const MAX_GROUP_BYTES = 3 * STRIPE_BYTES;

/** Only the superuser's clients succeed. */
export function* enableEcPolicyJob(): SimClientJob {
  yield* callNamenode('addErasureCodingPolicies', { ecPolicies: [ecPolicyToProto(SIM_EC_POLICY)] });
  yield* callNamenode('enableErasureCodingPolicy', { ecPolicyName: SIM_EC_POLICY.name });
}

/** Writes a new block group, stripe by stripe (DFSStripedOutputStream). Undefined when the writer gives up. */
export function* writeBlockGroupJob(
  worker: ClientJobContext,
  located: LocatedBlockProto,
): SimClientJob<SimClientBlock | undefined> {
  const { random } = worker;
  const writer = new GroupWriter(worker, located);
  const length = 1 + random.below(MAX_GROUP_BYTES);
  for (let from = 0; from < length; from += STRIPE_BYTES) {
    if (random.below(DIES_ONE_IN) === 0) {
      worker.die();
      return undefined;
    }
    if (random.below(2) === 0) yield { type: 'pause', ms: random.below(STRIPE_PAUSE_MS) };
    if (!(yield* writer.stripe(Math.min(length, from + STRIPE_BYTES)))) return undefined;
  }
  return (yield* writer.finish()) ? writer.block : undefined;
}

/**
 * Reads all internal blocks that the namenode lists. Each one that answers must be the internal block that it is listed
 * as.
 */
export function* readBlockGroupJob({ world }: ClientJobContext, located: LocatedBlockProto): SimClientJob {
  const { id: group, stamp, length } = fromLocatedBlock(located);
  for (const [i, node] of toSimDatanodes(world, located.locs).entries()) {
    const blockIndex = internalBlocksOf(group, length).find(({ index }) => index === located.blockIndices?.[i]);
    if (blockIndex === undefined) continue;
    const { id, lengthBytes } = blockIndex;
    const [text] = yield* callDatanodes([node], ({ work }) => work.read({ id, stamp }, lengthBytes));
    assertInvariant(
      text === undefined || text === expectedInternalBlockContent(id, lengthBytes),
      'bytes',
      () => `internal block ${id} is read as "${text}"`,
    );
  }
}

class GroupWriter {
  /** Its length is what all internal blocks have acknowledged. */
  block: SimClientBlock;
  private readonly holder: string;
  /** The datanodes that have not failed, with their internal blocks. */
  private readonly internalBlocks = new Map<SimDatanode, number>();

  constructor({ world, holder }: ClientJobContext, located: LocatedBlockProto) {
    this.holder = holder;
    this.block = fromLocatedBlock(located);
    for (const [i, node] of toSimDatanodes(world, located.locs).entries())
      this.internalBlocks.set(node, located.blockIndices![i]!);
  }

  /** Sends the cells that make the group `length` bytes long. An internal block is only created with its first cell. */
  *stripe(length: number): SimClientJob<boolean> {
    const { stamp, length: before } = this.block;
    const succeeded = yield* this.atInternalBlocks(length, ({ work }, id, lengthBytes, index) => {
      const offset = internalBlockBytes(SIM_EC_POLICY, before, index);
      if (offset === 0 && !work.create({ id, stamp })) return false;
      return work.packet({ id, stamp }, offset, expectedInternalBlockContent(id, lengthBytes).slice(offset));
    });
    this.block = { ...this.block, length };
    return succeeded || (yield* this.renew('recover'));
  }

  *finish(): SimClientJob<boolean> {
    const { stamp, length } = this.block;
    const succeeded = yield* this.atInternalBlocks(length, ({ work }, id, lengthBytes) =>
      work.finish({ id, stamp }, lengthBytes),
    );
    return succeeded || (yield* this.renew('close'));
  }

  /** Gives the internal blocks that are left a new stamp, so that the failed ones are recognized. */
  private *renew(how: 'recover' | 'close'): SimClientJob<boolean> {
    const { block, holder: clientName, internalBlocks } = this;
    while (internalBlocks.size >= SIM_EC_POLICY.dataUnits) {
      const stamped = yield* callNamenode<{ block: LocatedBlockProto }>('updateBlockForPipeline', {
        block: toBlockProto(block),
        clientName,
      });
      if (isFailure(stamped)) return false;
      const stamp = stamped.block.b.generationStamp;
      const succeeded = yield* this.atInternalBlocks(block.length, ({ work }, id, lengthBytes) =>
        work[how]({ id, stamp: block.stamp }, stamp, lengthBytes),
      );
      if (!succeeded) continue;
      this.block = { ...block, stamp };
      const nodes = Array.from(
        { length: requiredDatanodeCount(SIM_EC_POLICY) },
        (_, i) => [...internalBlocks].find(([, blockIndex]) => blockIndex === i)?.[0],
      );
      const update = {
        clientName,
        oldBlock: toBlockProto(block),
        newBlock: toBlockProto(this.block),
        newNodes: nodes.map((node) => node?.id ?? MISSING_DATANODE_PLACEHOLDER),
        storageIDs: nodes.map((node) => node?.volume.storageId ?? ''),
      };
      return !isFailure(yield* callNamenode('updatePipeline', update));
    }
    return false;
  }

  /**
   * Works on the internal blocks that are not empty in a group of `length`. Returns false if one has failed. It is
   * dropped.
   */
  private *atInternalBlocks(
    length: number,
    work: (node: SimDatanode, id: number, lengthBytes: number, index: number) => boolean,
  ): SimClientJob<boolean> {
    const used = new Map(
      [...this.internalBlocks].filter(([, index]) => internalBlockBytes(SIM_EC_POLICY, length, index) > 0),
    );
    const nodes = [...used.keys()];
    const group = this.block.id as BlockId;
    const acks = yield* callDatanodes(nodes, (node) => {
      const index = used.get(node)!;
      return work(node, internalBlockId(group, index), internalBlockBytes(SIM_EC_POLICY, length, index), index);
    });
    for (const [i, node] of nodes.entries()) if (acks[i] !== true) this.internalBlocks.delete(node);
    return acks.every((ack) => ack === true);
  }
}
