import type { BlockManagerConfig } from '../config.js';
import { isStorageInService } from '../datanodes/storage-table.js';
import { countBlockIndices, InternalBlockCounts } from '../health/internal-block-counts.js';
import { ReplicaCounts } from '../health/replica-counts.js';
import type { ReplicaDigestComparer } from '../health/replica-digest-comparer.js';
import { isSuspectReplica, type SuspectReplicas } from '../health/suspect-replicas.js';
import type { BalancerMove } from '../map/block-changes.js';
import { type BlockMap, isConfirmedReplica, isDamagedReplica } from '../map/block-map.js';
import type { BlockMapReplicaUpdater } from '../map/replica-updater.js';
import type { NamenodeStatus } from '../namenode-status.js';
import { excessStorageTypes, type Placement } from '../placement/index.js';
import type { ReplicaDeleter } from './replica-deleter.js';
import { canDecodeBlockGroup, findSurplusInternalBlock } from './surplus-internal-blocks.js';

/** A corrupt replica is deleted to make room for a new one only if at least this many good replicas exist. */
const SPARE_REPLICAS = 2;

interface Deps {
  readonly config: BlockManagerConfig;
  readonly status: NamenodeStatus;
  readonly placement: Placement;
  readonly map: BlockMap;
  readonly replicas: BlockMapReplicaUpdater;
  readonly digests: ReplicaDigestComparer;
  readonly suspects: SuspectReplicas;
  readonly deleter: ReplicaDeleter;
}

/**
 * Chooses the excess and corrupt replicas of complete blocks that are deleted (docs/contributing/deletions.md). The
 * `delete` methods take the block's counts, and return true if the decision must wait for a stale storage.
 */
export class SurplusReplicas {
  private readonly counts = new ReplicaCounts();
  private readonly internalBlocks = new InternalBlockCounts();
  private readonly deps: Deps;

  constructor(deps: Deps) {
    this.deps = deps;
  }

  deleteExcess(slot: number, { live, stale }: ReplicaCounts, move: BalancerMove | undefined): boolean {
    const { map, placement, status, digests, deleter } = this.deps;
    const keep = map.replicationOf(slot);
    // While replicas differ, an excess one may be the only correct one.
    if (live <= keep || digests.disputeOf(slot) !== undefined) return false;
    const confirmed = map.replicasOf(slot).filter(isConfirmedReplica);
    const candidates = confirmed.map(({ storage }) => storage);
    if (candidates.length <= keep) return stale > 0;
    const types = candidates.map(({ type }) => type);
    const excessTypes = excessStorageTypes(placement.storagePolicyOf(map.inodeOf(slot)), keep, types);
    const request = { blockId: map.idOf(slot), candidates, keep, excessTypes, added: move?.added, hint: move?.source };
    for (const { index } of placement.policy.chooseToDelete(request, status.nowMs))
      deleter.deleteSurplus(slot, map.find(slot, index));
    return stale > 0;
  }

  /**
   * Deletes all corrupt replicas when there are enough good ones, or when good and bad ones together are too many
   * (BlockManager.markBlockAsCorrupt). Otherwise deletes only those with an outdated stamp.
   */
  deleteCorrupt(slot: number, { live, corrupt, usable, stale }: ReplicaCounts): boolean {
    const { map, replicas, config, deleter } = this.deps;
    const expected = map.replicationOf(slot);
    const deletesAll = usable >= expected || (usable >= config.minReplication && live + corrupt > expected);
    if (!deletesAll && live < config.minReplication) return false;
    for (const { ref } of map.replicasOf(slot).filter(isDamagedReplica)) {
      if (!deletesAll && replicas.stampAt(slot, ref) >= map.stampOf(slot)) continue;
      if (stale > 0) return true;
      deleter.deleteSurplus(slot, ref);
    }
    return false;
  }

  /** Deletes the surplus replicas of a block group, and updates `counts`. */
  deleteInternalBlocks(slot: number, counts: InternalBlockCounts, move: BalancerMove | undefined): boolean {
    const { map, deleter } = this.deps;
    while (!map.isHinted(slot)) {
      const ref = findSurplusInternalBlock(this.deps, slot, counts, move?.source);
      if (ref < 0) break;
      deleter.deleteSurplus(slot, ref);
      counts.count(map, slot);
    }
    return counts.hasStale && (counts.duplicated !== 0 || counts.corruptReplicas > 0);
  }

  /**
   * Handles the case that no datanode can take another replica: deletes a corrupt one, so that the next repair can
   * target its datanode. In HDFS such a block stays under-replicated, for example with three replicas on three datanodes.
   */
  makeRoom(slot: number): void {
    const { map, suspects, deleter } = this.deps;
    const damaged = map.replicasOf(slot).filter((one) => isDamagedReplica(one) && isStorageInService(one.bits));
    const certain = damaged.find(({ flags }) => !isSuspectReplica(flags) || suspects.isCertain(slot));
    if (certain !== undefined && this.toleratesLoss(slot)) deleter.deleteSurplus(slot, certain.ref);
  }

  private toleratesLoss(slot: number): boolean {
    const { map, deleter } = this.deps;
    if (!map.isGroup(slot))
      return this.counts.count(map, slot).live >= SPARE_REPLICAS && deleter.mayDeleteCorrupt(slot);
    const counts = this.internalBlocks.count(map, slot);
    return canDecodeBlockGroup(counts) && countBlockIndices(counts.live) > counts.minimum;
  }
}
