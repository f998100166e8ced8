import { assert } from '@rfs/base/assert';
import type { ErasureCodingPolicy } from '@rfs/protocol/erasure-coding';
import type { BlockRepairWork, Datanode, DatanodeStorageInfo } from '../datanodes/datanode.js';
import { isStorageInService, isStorageReadable } from '../datanodes/storage-table.js';
import type { Topology } from '../datanodes/topology.js';
import type { SurplusReplicas } from '../deletion/surplus-replicas.js';
import {
  blockGroupReconstructionPriority,
  countColocatedReplicas,
  findMisplacedInternalBlock,
  replicasCountedForRackSpread,
} from '../health/group-redundancy.js';
import { hasBlockIndex, InternalBlockCounts, listBlockIndices } from '../health/internal-block-counts.js';
import { type BlockMap, isGoodReplica, type MappedReplica } from '../map/block-map.js';
import type { Placement } from '../placement/index.js';
import type { LowRedundancyBlocks, ReconstructionSchedulingOutcome } from './low-redundancy-blocks.js';
import type { PendingReconstruction } from './pending-reconstruction.js';
import type { BlockRepairTasks } from './repair-tasks.js';

/**
 * The mean utilization of a decoding's sources may exceed the usual limit by this factor. Replicated blocks keep each
 * window slightly overfull, so block groups would otherwise wait until those are all repaired.
 */
const DECODING_HEADROOM = 1.4;

interface Deps {
  readonly topology: Topology;
  readonly placement: Placement;
  readonly map: BlockMap;
  readonly surplus: SurplusReplicas;
  readonly low: LowRedundancyBlocks;
  readonly pending: PendingReconstruction;
  readonly tasks: BlockRepairTasks;
}

/**
 * Schedules the reconstruction of block groups (ErasureCodingWork). An unreadable internal block is decoded from the
 * others. An internal block that only has to move is copied like a replica. A block group has at most one pending
 * command, so two commands never target the same internal block.
 */
export class BlockGroupReconstruction {
  private readonly deps: Deps;
  private readonly internalBlocks = new InternalBlockCounts();

  constructor(deps: Deps) {
    this.deps = deps;
  }

  /** Schedules the most urgent reconstruction work of a complete block group. */
  scheduleWork(slot: number): ReconstructionSchedulingOutcome {
    const { pending, map, tasks } = this.deps;
    const { internalBlocks } = this;
    if (pending.countOf(slot) > 0) return 'waits';
    const { lacking, readable, minimum } = internalBlocks.count(map, slot);
    const sources = this.sources(slot);
    if ((lacking & ~readable) !== 0 && sources.length >= minimum) {
      return this.decode(slot, sources, listBlockIndices(lacking & ~readable));
    }
    const movable =
      lacking === 0
        ? [findMisplacedInternalBlock(this.deps, slot, internalBlocks)]
        : sources.filter(({ blockIndex }) => hasBlockIndex(lacking, blockIndex));
    const source = movable.find(
      (one) => one && tasks.canSend(slot, one.storage.datanode, map.replicaIdAt(slot, one.ref)),
    );
    return source === undefined ? 'waits' : this.copy(slot, source);
  }

  /**
   * One replica of each readable internal block. Replicas in service come first, because a datanode reads the first
   * ones. Busy datanodes are never omitted: their internal blocks would look lost (HDFS-14768).
   */
  private sources(slot: number): MappedReplica[] {
    const readable = this.deps.map
      .replicasOf(slot)
      .filter(
        (replica) =>
          isGoodReplica(replica) &&
          isStorageReadable(replica.bits) &&
          hasBlockIndex(this.internalBlocks.wanted, replica.blockIndex),
      )
      .sort(
        (a, b) =>
          Number(isStorageInService(b.bits)) - Number(isStorageInService(a.bits)) || a.blockIndex - b.blockIndex,
      );
    return readable.filter(
      (replica) => readable.find(({ blockIndex }) => blockIndex === replica.blockIndex) === replica,
    );
  }

  private decode(
    slot: number,
    sources: readonly MappedReplica[],
    lost: readonly number[],
  ): ReconstructionSchedulingOutcome {
    const { map, tasks } = this.deps;
    const senders = sources.slice(0, this.internalBlocks.minimum).map(({ storage }) => storage.datanode);
    const utilization = senders.reduce((sum, { sendWindow }) => sum + sendWindow.utilization, 0) / senders.length;
    if (!tasks.admits(slot, utilization / DECODING_HEADROOM)) return 'waits';
    const storages = this.targets(slot, lost.length, replicasCountedForRackSpread(map, slot, this.internalBlocks));
    if (storages === 'waits') return 'waits';
    const executor = storages[0]?.datanode;
    if (executor === undefined) return this.makeRoom(slot);
    if (!tasks.canFetch(slot, executor)) return 'waits';
    const item = {
      block: map.blockOf(slot),
      policy: map.codingOf(slot) as ErasureCodingPolicy,
      sources,
      targets: storages.map((storage, i) => ({ storage, blockIndex: lost[i] as number })),
    };
    return this.schedule(slot, executor, { kind: 'reconstruct', item }, senders, storages);
  }

  private copy(slot: number, source: MappedReplica): ReconstructionSchedulingOutcome {
    const { map } = this.deps;
    const { datanode } = source.storage;
    const placed = replicasCountedForRackSpread(map, slot, this.internalBlocks);
    const staying = placed.filter(({ ref }) => ref !== source.ref);
    const targets = this.targets(slot, 1, staying, this.internalBlocks.lacking === 0 ? undefined : datanode);
    if (targets === 'waits') return 'waits';
    const [target] = targets;
    if (target === undefined) return this.makeRoom(slot);
    const { onDatanode, onRack } = countColocatedReplicas(placed, source);
    const onlyForRacks = this.internalBlocks.lacking === 0 && onDatanode === 1;
    if (onlyForRacks && countColocatedReplicas(placed, { ...source, storage: target }).onRack >= onRack - 1)
      return 'no target';
    const id = map.replicaIdAt(slot, source.ref);
    const block = { id, stamp: map.stampOf(slot), lengthBytes: map.internalLength(slot, source.blockIndex) };
    return this.schedule(slot, datanode, { kind: 'transfer', item: { block, targets } }, [datanode], targets);
  }

  private schedule(
    slot: number,
    executor: Datanode,
    work: BlockRepairWork,
    sources: Datanode[],
    targets: DatanodeStorageInfo[],
  ): ReconstructionSchedulingOutcome {
    const { tasks, low, pending } = this.deps;
    tasks.add(slot, executor, work, sources, targets);
    low.set(slot, blockGroupReconstructionPriority(this.deps, slot, this.internalBlocks, pending.countOf(slot)));
    return 'ordered';
  }

  /**
   * Up to `count` storages on datanodes without any internal block of the group, on the racks that `staying` use least.
   * @param near the source of a copy that may stay in its rack
   */
  private targets(
    slot: number,
    count: number,
    staying: readonly MappedReplica[],
    near?: Datanode,
  ): DatanodeStorageInfo[] | 'waits' {
    const { map, tasks, placement } = this.deps;
    const datanodes = map.replicasOf(slot).map(({ storage }) => storage.datanode);
    // Placement assumes that each chosen storage is on a distinct live datanode.
    const chosen = staying
      .map(({ storage }) => storage)
      .filter((one, i, all) => one.datanode.alive && all.findIndex(({ datanode }) => datanode === one.datanode) === i);
    const request = {
      blockId: map.idOf(slot),
      replicas: count,
      writer: near && { datanode: near, rackPath: near.rack.path },
      chosen,
      excluded: datanodes,
      favored: [],
      blockSizeBytes: map.internalLength(slot, 0),
      policy: placement.storagePolicyOf(map.inodeOf(slot)),
      newBlock: false,
      avoidLocalNode: false,
      avoidLocalRack: false,
      striped: true,
    };
    const targets = tasks.chooseTargets(slot, request);
    assert(
      targets === 'waits' || targets.every(({ datanode }) => !datanodes.includes(datanode)),
      'the target of a reconstruction already has an internal block of the group',
    );
    return targets;
  }

  private makeRoom(slot: number): ReconstructionSchedulingOutcome {
    this.deps.surplus.makeRoom(slot);
    return 'no target';
  }
}
