import { assert } from '@rfs/base/assert';
import { pushAll } from '@rfs/base/collections';
import type { BlockId } from '@rfs/base/ids';
import { owningBlockId } from '@rfs/protocol/erasure-coding';
import type { BlockManagerConfig } from './config.js';
import type { DatanodeCommand } from './datanodes/commands.js';
import type { Datanode } from './datanodes/datanode.js';
import { ReplicaDeletionReason } from './datanodes/invalidate-blocks.js';
import type { ReplicaDeleter } from './deletion/replica-deleter.js';
import { type BlockMap, internalBlockIndexOf, REPLICA_EXCESS } from './map/block-map.js';
import type { BlockMapReplicaUpdater } from './map/replica-updater.js';
import type { NamenodeStatus } from './namenode-status.js';
import type { BlockRecovery } from './recovery/block-recovery.js';
import type { RedundancyMonitor } from './redundancy/redundancy-monitor.js';
import type { BlockRepairTasks } from './repair/repair-tasks.js';
import { type BlockRef, type DatanodeRepairStatus, type HeartbeatReport, isBlockCommitted } from './types.js';

/** The maximum number of ids in one cache or uncache command. */
const CACHE_COMMAND_BLOCKS = 10_000;

/** Limits the number of outdated queue entries that are skipped for one heartbeat response. */
const ENTRIES_PER_COMMAND = 4;

interface Deps {
  readonly config: BlockManagerConfig;
  readonly status: NamenodeStatus;
  readonly map: BlockMap;
  readonly replicas: BlockMapReplicaUpdater;
  readonly recovery: BlockRecovery;
  readonly deleter: ReplicaDeleter;
  readonly tasks: BlockRepairTasks;
  readonly redundancy: RedundancyMonitor;
}

/** Turns the queued work of a datanode into the commands of a heartbeat response (DatanodeManager.handleHeartbeat). */
export class DatanodeCommandDispatcher {
  private readonly deps: Deps;

  constructor(deps: Deps) {
    this.deps = deps;
  }

  /**
   * Returns recoveries, repair tasks and deletions. HDFS sends recoveries alone,
   * so that repeatedly failing recoveries starve all other work.
   */
  commands(datanode: Datanode, report: HeartbeatReport, nowMs: number): DatanodeCommand[] {
    const commands: DatanodeCommand[] = [];
    const recoveries = this.deps.recovery.pollCommands(datanode);
    if (recoveries.length > 0) commands.push({ kind: 'recover', items: recoveries });
    pushAll(commands, this.deps.tasks.pollCommands(datanode, report));
    const { removed, trashed } = this.invalidates(datanode, nowMs);
    if (removed.length > 0) commands.push({ kind: 'invalidate', blocks: removed, toTrash: false });
    if (trashed.length > 0) commands.push({ kind: 'invalidate', blocks: trashed, toTrash: true });
    // Uncache first, to free memory for the new blocks.
    const { toCache, toUncache } = datanode.cache;
    if (toUncache.length > 0) commands.push({ kind: 'uncache', blocks: toUncache.splice(0, CACHE_COMMAND_BLOCKS) });
    if (toCache.length > 0) commands.push({ kind: 'cache', blocks: toCache.splice(0, CACHE_COMMAND_BLOCKS) });
    if (datanode.balancerBandwidth > 0) {
      commands.push({ kind: 'balancerBandwidth', bytesPerSecond: datanode.balancerBandwidth });
      datanode.balancerBandwidth = 0;
    }
    return commands;
  }

  /** Processes the status of the datanode's repair tasks. The blocks of failed tasks are queued again. */
  processRepairStatus(datanode: Datanode, status: DatanodeRepairStatus): void {
    for (const slot of this.deps.tasks.processStatus(datanode, status)) this.deps.redundancy.refresh(slot);
  }

  /**
   * The replicas that the datanode must verify. The datanode finalizes a replica that matches the given stamp and
   * length, so only committed blocks are listed.
   */
  verifies(datanode: Datanode): BlockRef[] {
    const { map, config } = this.deps;
    const blocks: BlockRef[] = [];
    for (const id of datanode.verifies.splice(0, config.invalidateLimit)) {
      const slot = map.slotOf(owningBlockId(id));
      if (slot >= 0 && isBlockCommitted(map.stateOf(slot)))
        blocks.push({ id, stamp: map.stampOf(slot), lengthBytes: map.internalLength(slot, internalBlockIndexOf(id)) });
    }
    return blocks;
  }

  private invalidates(datanode: Datanode, nowMs: number): { removed: BlockRef[]; trashed: BlockRef[] } {
    const queue = datanode.invalidates;
    assert(queue.size === 0 || this.deps.status.populating, 'deletions have outlived the leadership that ordered them');
    const removed: BlockRef[] = [];
    const trashed: BlockRef[] = [];
    const { config, status } = this.deps;
    const limit = status.suspendsDeletions || nowMs < config.deletesFromMs ? 0 : config.invalidateLimit;
    const maxExamined = Math.min(queue.size, limit * ENTRIES_PER_COMMAND);
    for (
      let examined = 0;
      examined < maxExamined && removed.length + trashed.length < limit && queue.shift();
      examined++
    ) {
      const { id, stamp, reason } = queue;
      const toTrash = reason === ReplicaDeletionReason.UNKNOWN || reason === ReplicaDeletionReason.FSCK;
      if (reason === ReplicaDeletionReason.SURPLUS && this.mustWait(id)) queue.push(id, stamp, reason);
      else if (this.isStillInvalid(datanode, id, reason))
        (toTrash ? trashed : removed).push({ id, stamp, lengthBytes: 0 });
    }
    return { removed, trashed };
  }

  /** True while the block may be moving to another nameservice, or has a replica that is not confirmed. */
  private mustWait(id: BlockId): boolean {
    const { map, status } = this.deps;
    if (status.federation === undefined) return false;
    const slot = map.slotOf(owningBlockId(id));
    return status.federation.isExporting || (slot >= 0 && map.isHinted(slot));
  }

  /** Revalidates a deletion just before it is sent. An excess replica that is needed again is kept. */
  private isStillInvalid(datanode: Datanode, id: BlockId, reason: ReplicaDeletionReason): boolean {
    const { map, replicas, status, deleter, redundancy } = this.deps;
    const slot = map.slotOf(owningBlockId(id));
    // The block of an excess replica may have moved to another nameservice. If the block was removed, another deletion
    // is queued.
    if (slot < 0) return reason !== ReplicaDeletionReason.SURPLUS;
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      if (map.table.owners[map.storageAt(slot, ref)] !== datanode.index || map.replicaIdAt(slot, ref) !== id) continue;
      const flags = map.flagsAt(slot, ref);
      if ((flags & REPLICA_EXCESS) === 0) return false;
      if (!map.isPassive(slot, status) && deleter.isRedundant(slot, ref)) return true;
      replicas.setFlags(slot, ref, flags & ~REPLICA_EXCESS);
      redundancy.refresh(slot);
      return false;
    }
    return false;
  }
}
