import type { BlockId } from '@rfs/base/ids';
import { countNonEmptyDataBlocks, isStripedId, owningBlockId } from '@rfs/protocol/erasure-coding';
import { internalBlocksOf, type ModelInternalBlock, SIM_EC_POLICY } from '../model/model-block-groups.js';
import type { ModelBlock } from '../model/model-files.js';
import { isCompleteReplica } from '../storage/replica.js';
import { assertInvariant } from '../world/invariant.js';
import type { SimDatanode, SimNamenodeServices, SimWorld } from '../world/types.js';
import { findRackSpreadViolation } from './rack-checker.js';

/** Compares the block groups in the log with the internal blocks on the disks, whatever the namenodes assume. */
export class BlockGroupChecker {
  completedCount = 0;
  decodedCount = 0;
  private readonly world: SimWorld;
  /** Internal blocks whose last copy may be deleted: one copy was reported as damaged, or was lost with a disk. */
  private readonly deletable = new Set<number>();

  constructor(world: SimWorld) {
    this.world = world;
  }

  completed(group: ModelBlock): void {
    this.completedCount++;
    this.checkReadable(group);
  }

  decoded(): void {
    this.decodedCount++;
  }

  excuse(id: number): void {
    this.deletable.add(id);
  }

  /** Every complete group can be decoded. */
  check(): void {
    if (this.world.datanodes.length === 0) return;
    for (const group of this.groups) if (group.state === 'complete') this.checkReadable(group);
  }

  /**
   * A datanode is about to delete an internal block, by order of a namenode. Other internal blocks are no substitute
   * for it.
   */
  deleting(node: SimDatanode, id: number): void {
    const group = this.groupOf(id);
    const blockIndex = group?.state === 'complete' ? internalBlockIn(group, id) : undefined;
    if (blockIndex === undefined || !isRightAt(group!, blockIndex, node) || this.deletable.has(id)) return;
    assertInvariant(
      this.world.datanodes.some((other) => other !== node && isRightAt(group!, blockIndex, other)),
      'last replica',
      () =>
        `${node.id.datanodeUuid} deletes the last copy of internal block ${blockIndex.index} of ${this.describe(group!)}`,
    );
  }

  /** A leader that knows no good replica of an internal block must have its group in a queue, or have ordered its repair. */
  checkNoticed({ blocks, name }: SimNamenodeServices): void {
    const { groups } = this;
    if (groups.length === 0 || !blocks.knowsAllMissingBlocks) return;
    const noticed = new Set<number>();
    blocks.scanForMetaSave(0, Number.POSITIVE_INFINITY, ({ id, level, scheduled }) => {
      if (level !== undefined || scheduled > 0) noticed.add(id);
    });
    for (const group of groups) {
      if (group.state !== 'complete' || noticed.has(group.id)) continue;
      const known = blocks.inspect(group.id as BlockId)?.replicas.filter(({ good }) => good) ?? [];
      const lost = internalBlocksOf(group.id, group.lengthBytes).find(
        ({ id }) => !known.some((replica) => replica.id === id),
      );
      assertInvariant(
        !lost,
        'redundancy',
        () => `${name} does not miss internal block ${lost?.index} of ${this.describe(group)}`,
      );
    }
  }

  /** A leader reports `node` as decommissioned, so each of its internal blocks of `group` must be on one of `others`. */
  checkSpared(group: ModelBlock, node: SimDatanode, others: readonly SimDatanode[]): void {
    const left = validInternalBlocks(group, others).map(({ id }) => id);
    const lost = validInternalBlocks(group, [node]).find(({ id }) => !left.includes(id) && !this.deletable.has(id));
    assertInvariant(
      !lost,
      'decommission',
      () => `only ${node.id.datanodeUuid} has internal block ${lost?.index} of ${this.describe(group)}`,
    );
  }

  /** True when each group on the disk can do without it, and without one more internal block. */
  mayLose(node: SimDatanode): boolean {
    const others = this.world.datanodes.filter((other) => other !== node && !this.world.leaving.has(other));
    return this.groups.every(
      (group) =>
        validInternalBlocks(group, [node]).length === 0 || validInternalBlocks(group, others).length > minimumOf(group),
    );
  }

  /** True when a group that is not complete was sent to the datanode. Its recovery may need the datanode. */
  isWrittenTo(uuid: string): boolean {
    const node = this.world.datanodes.find(({ id }) => id.datanodeUuid === uuid);
    return this.groups.some(
      ({ id, state, file }) =>
        state !== 'complete' &&
        (file.expected.some(({ datanodeUuid }) => datanodeUuid === uuid) ||
          [...(node?.replicas.keys() ?? [])].some((blockIndex) => owningBlockId(blockIndex as BlockId) === id)),
    );
  }

  /** The datanode of each right copy of an internal block. */
  holdersOf(group: ModelBlock): SimDatanode[] {
    return this.world.datanodes.flatMap((node) => validInternalBlocks(group, [node]).map(() => node));
  }

  /** After the faults, each internal block must be on exactly one of the `serving` datanodes, and each on another one. */
  disorder(serving: readonly SimDatanode[]): string | undefined {
    for (const group of this.groups) {
      if (this.isUnfinished(group)) continue;
      const wanted = internalBlocksOf(group.id, group.lengthBytes).length;
      const holders = this.holdersOf(group).filter((node) => serving.includes(node));
      const counts = [validInternalBlocks(group, serving).length, holders.length, new Set(holders).size];
      if (group.state !== 'complete' || counts.some((count) => count !== wanted)) return this.describe(group);
      const misplaced = findRackSpreadViolation(group, holders, serving);
      if (misplaced !== undefined) return misplaced;
    }
    return undefined;
  }

  /** Internal blocks that should not exist. */
  strays(): string | undefined {
    for (const node of this.world.datanodes) {
      for (const [id, { state, stamp }] of node.replicas) {
        const group = this.groupOf(id);
        if (!isStripedId(id as BlockId) || (group !== undefined && this.isUnfinished(group))) continue;
        const blockIndex = group && internalBlockIn(group, id);
        if (blockIndex !== undefined && isRightAt(group!, blockIndex, node)) continue;
        return `${node.id.datanodeUuid} keeps ${state} ${id}_${stamp} of ${group ? this.describe(group) : 'no group'}`;
      }
    }
    return undefined;
  }

  private get groups(): ModelBlock[] {
    const { bounds, history } = this.world;
    return bounds.groups ? [...history.blocks.byId.values()].filter(({ file }) => file.isStriped) : [];
  }

  private groupOf(blockIndex: number): ModelBlock | undefined {
    return this.world.history.blocks.byId.get(owningBlockId(blockIndex as BlockId));
  }

  /** Its file was deleted while it was being written, and only snapshots have it. Nobody completes it. */
  private isUnfinished({ id, state }: ModelBlock): boolean {
    return state !== 'complete' && this.world.history.blocks.kept.has(id);
  }

  private checkReadable(group: ModelBlock): void {
    const { datanodes } = this.world;
    assertInvariant(
      validInternalBlocks(group, datanodes).length >= minimumOf(group),
      'durability',
      () => `too few internal blocks: ${this.describe(group)}`,
    );
  }

  private describe({ id, stamp, lengthBytes, state }: ModelBlock): string {
    const places = this.world.datanodes.map((node) => {
      const internalBlocks = [...node.replicas]
        .filter(([blockIndex]) => owningBlockId(blockIndex as BlockId) === id)
        .map(
          ([blockIndex, replica]) =>
            `internal block ${id - blockIndex} ${replica.state} ${replica.stamp} ${replica.text.length}`,
        );
      return `${node.id.datanodeUuid}${node.isOn ? '' : ' (down)'} [${internalBlocks.join(', ')}]`;
    });
    return `${state} group ${id}_${stamp} of ${lengthBytes} bytes: ${places.join(', ')}`;
  }
}

function minimumOf({ lengthBytes }: ModelBlock): number {
  return countNonEmptyDataBlocks(SIM_EC_POLICY, lengthBytes);
}

function internalBlockIn(group: ModelBlock, id: number): ModelInternalBlock | undefined {
  return internalBlocksOf(group.id, group.lengthBytes).find((blockIndex) => blockIndex.id === id);
}

/** The internal blocks of which at least one of the datanodes has a right copy. */
function validInternalBlocks(group: ModelBlock, nodes: readonly SimDatanode[]): ModelInternalBlock[] {
  return internalBlocksOf(group.id, group.lengthBytes).filter((blockIndex) =>
    nodes.some((node) => isRightAt(group, blockIndex, node)),
  );
}

function isRightAt({ stamp }: ModelBlock, { id, lengthBytes }: ModelInternalBlock, { replicas }: SimDatanode): boolean {
  const replica = replicas.get(id);
  return replica !== undefined && isCompleteReplica(replica, stamp, lengthBytes);
}
