import { pushAll } from '@rfs/base/collections';
import { owningBlockId } from '@rfs/protocol/erasure-coding';
import type { BlockManagerConfig } from './config.js';
import type { DatanodeCommand } from './datanodes/commands.js';
import type { Datanode } from './datanodes/datanode.js';
import type { ReplicaDeleter } from './deletion/replica-deleter.js';
import type { ReaderCorruptionReports } from './health/reader-reports.js';
import { type BlockMap, internalBlockIndexOf } from './map/block-map.js';
import type { BlockRecovery } from './recovery/block-recovery.js';
import type { BlockRepairTasks } from './repair/repair-tasks.js';
import { type BlockRef, type HeartbeatReport, isBlockCommitted } from './types.js';

/** The maximum number of ids in one cache or uncache command. */
const CACHE_COMMAND_BLOCKS = 10_000;

interface Deps {
  readonly config: BlockManagerConfig;
  readonly map: BlockMap;
  readonly recovery: BlockRecovery;
  readonly deleter: ReplicaDeleter;
  readonly tasks: BlockRepairTasks;
  readonly readerReports: ReaderCorruptionReports;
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
  commands(datanode: Datanode, report: HeartbeatReport): DatanodeCommand[] {
    const { recovery, tasks, deleter } = this.deps;
    const commands: DatanodeCommand[] = [];
    const recoveries = recovery.pollCommands(datanode);
    if (recoveries.length > 0) commands.push({ kind: 'recover', items: recoveries });
    pushAll(commands, tasks.pollCommands(datanode, report));
    const { removed, trashed } = deleter.poll(datanode);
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

  /**
   * The replicas that the datanode must verify. The datanode finalizes a replica that matches the given stamp and
   * length, so only committed blocks are listed.
   */
  verifies(datanode: Datanode): BlockRef[] {
    const { map, config, readerReports } = this.deps;
    const blocks: BlockRef[] = [];
    for (const id of datanode.verifies.splice(0, config.invalidateLimit)) {
      const slot = map.slotOf(owningBlockId(id));
      if (slot >= 0 && isBlockCommitted(map.stateOf(slot)))
        blocks.push({ id, stamp: map.stampOf(slot), lengthBytes: map.internalLength(slot, internalBlockIndexOf(id)) });
    }
    readerReports.sent(datanode);
    return blocks;
  }
}
