import { isFailure } from '@rfs/base/failure';
import type { BlockId } from '@rfs/base/ids';
import { internalBlockBytes, internalBlockId, NO_DATANODE, policyMessage, widthOf } from '@rfs/protocol/erasure-coding';
import type { LocatedBlockProto } from '@rfs/protocol/messages';
import { internalBlocksOf, internalBlockText, SIM_POLICY, STRIPE_BYTES } from '../model/model-groups.js';
import { must } from '../world/failure.js';
import type { SimDatanode } from '../world/types.js';
import { ask, atDatanodes, type Block, blockOf, type Job, nodesOf, proto, type Worker } from './steps.js';

/** A writer may pause this long between stripes. */
const STRIPE_PAUSE_MS = 600;
/** One in this many writers dies before a stripe. */
const DIES_ONE_IN = 16;
const MAX_GROUP_BYTES = 3 * STRIPE_BYTES;

/** Only the superuser's clients succeed. */
export function* enablePolicy(): Job {
  yield* ask('addErasureCodingPolicies', { ecPolicies: [policyMessage(SIM_POLICY)] });
  yield* ask('enableErasureCodingPolicy', { ecPolicyName: SIM_POLICY.name });
}

/** Writes a new block group, stripe by stripe (DFSStripedOutputStream). Undefined when the writer gives up. */
export function* writeGroup(worker: Worker, located: LocatedBlockProto): Job<Block | undefined> {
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
export function* readGroup({ world }: Worker, located: LocatedBlockProto): Job {
  const { id: group, stamp, length } = blockOf(located);
  for (const [i, node] of nodesOf(world, located.locs).entries()) {
    const blockIndex = internalBlocksOf(group, length).find(({ index }) => index === located.blockIndices?.[i]);
    if (blockIndex === undefined) continue;
    const { id, lengthBytes } = blockIndex;
    const [text] = yield* atDatanodes([node], ({ work }) => work.read({ id, stamp }, lengthBytes));
    must(
      text === undefined || text === internalBlockText(id, lengthBytes),
      'bytes',
      () => `internal block ${id} is read as "${text}"`,
    );
  }
}

class GroupWriter {
  /** Its length is what all internal blocks have acknowledged. */
  block: Block;
  private readonly holder: string;
  /** The datanodes that have not failed, with their internal blocks. */
  private readonly internalBlocks = new Map<SimDatanode, number>();

  constructor({ world, holder }: Worker, located: LocatedBlockProto) {
    this.holder = holder;
    this.block = blockOf(located);
    for (const [i, node] of nodesOf(world, located.locs).entries())
      this.internalBlocks.set(node, located.blockIndices![i]!);
  }

  /** Sends the cells that make the group `length` bytes long. An internal block is only created with its first cell. */
  *stripe(length: number): Job<boolean> {
    const { stamp, length: before } = this.block;
    const isWell = yield* this.atInternalBlocks(length, ({ work }, id, lengthBytes, index) => {
      const offset = internalBlockBytes(SIM_POLICY, before, index);
      if (offset === 0 && !work.create({ id, stamp })) return false;
      return work.packet({ id, stamp }, offset, internalBlockText(id, lengthBytes).slice(offset));
    });
    this.block = { ...this.block, length };
    return isWell || (yield* this.renew('recover'));
  }

  *finish(): Job<boolean> {
    const { stamp, length } = this.block;
    const isWell = yield* this.atInternalBlocks(length, ({ work }, id, lengthBytes) =>
      work.finish({ id, stamp }, lengthBytes),
    );
    return isWell || (yield* this.renew('close'));
  }

  /** Gives the internal blocks that are left a new stamp, so that the failed ones are recognized. */
  private *renew(how: 'recover' | 'close'): Job<boolean> {
    const { block, holder: clientName, internalBlocks } = this;
    while (internalBlocks.size >= SIM_POLICY.dataUnits) {
      const stamped = yield* ask<{ block: LocatedBlockProto }>('updateBlockForPipeline', {
        block: proto(block),
        clientName,
      });
      if (isFailure(stamped)) return false;
      const stamp = stamped.block.b.generationStamp;
      const isWell = yield* this.atInternalBlocks(block.length, ({ work }, id, lengthBytes) =>
        work[how]({ id, stamp: block.stamp }, stamp, lengthBytes),
      );
      if (!isWell) continue;
      this.block = { ...block, stamp };
      const nodes = Array.from(
        { length: widthOf(SIM_POLICY) },
        (_, i) => [...internalBlocks].find(([, blockIndex]) => blockIndex === i)?.[0],
      );
      const update = {
        clientName,
        oldBlock: proto(block),
        newBlock: proto(this.block),
        newNodes: nodes.map((node) => node?.id ?? NO_DATANODE),
        storageIDs: nodes.map((node) => node?.volume.storageId ?? ''),
      };
      return !isFailure(yield* ask('updatePipeline', update));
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
  ): Job<boolean> {
    const used = new Map(
      [...this.internalBlocks].filter(([, index]) => internalBlockBytes(SIM_POLICY, length, index) > 0),
    );
    const nodes = [...used.keys()];
    const group = this.block.id as BlockId;
    const acks = yield* atDatanodes(nodes, (node) => {
      const index = used.get(node)!;
      return work(node, internalBlockId(group, index), internalBlockBytes(SIM_POLICY, length, index), index);
    });
    for (const [i, node] of nodes.entries()) if (acks[i] !== true) this.internalBlocks.delete(node);
    return acks.every((ack) => ack === true);
  }
}
