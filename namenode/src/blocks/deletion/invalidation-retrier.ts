import type { BlockManagerConfig } from '../config.js';
import type { Datanode } from '../datanodes/datanode.js';
import type { DatanodeManager } from '../datanodes/datanode-manager.js';
import { type BlockMap, REPLICA_EXCESS } from '../map/block-map.js';
import type { BlockMapReplicaUpdater } from '../map/replica-updater.js';
import type { NamenodeStatus } from '../namenode-status.js';
import type { ReplicaDeleter } from './replica-deleter.js';

/** The cost of examining a block, in budget entries. */
const SCAN_COST = 0.25;

interface Deps {
  readonly config: BlockManagerConfig;
  readonly status: NamenodeStatus;
  readonly datanodes: DatanodeManager;
  readonly map: BlockMap;
  readonly replicas: BlockMapReplicaUpdater;
  readonly deleter: ReplicaDeleter;
}

/**
 * Resends deletions that datanodes have not confirmed. A command is lost if the heartbeat response does not arrive. In
 * HDFS, such a replica stays until the datanode's next full block report, six hours by default. A pass over the block
 * map starts only if there are replicas to delete.
 */
export class InvalidationRetrier {
  private readonly deps: Deps;
  /** The next slot of the running pass; infinite when none is running. */
  private cursor = Number.POSITIVE_INFINITY;
  private nextPassMs = Number.NEGATIVE_INFINITY;
  /** The datanodes whose deletion queue was empty at the start of the pass, because all commands had been sent. */
  private readonly notified = new Set<Datanode>();

  constructor(deps: Deps) {
    this.deps = deps;
  }

  /** Examines up to four times `budget` blocks. Returns the remaining budget. */
  step(budget: number): number {
    const { map, status } = this.deps;
    if (status.nowMs >= this.nextPassMs) this.begin();
    let left = budget;
    while (left > 0 && status.populating && this.cursor < map.highSlot) {
      const slot = this.cursor++;
      left -= SCAN_COST;
      if (map.inUse(slot)) this.reschedule(slot);
    }
    if (!status.populating || this.cursor >= map.highSlot) this.cursor = Number.POSITIVE_INFINITY;
    return left;
  }

  private begin(): void {
    const { status, config, replicas, datanodes } = this.deps;
    this.nextPassMs = status.nowMs + config.pendingTimeoutMs;
    this.notified.clear();
    if (!status.populating || replicas.excessCount === 0) return;
    for (const datanode of datanodes.all()) {
      if (datanode.alive && datanode.invalidates.size === 0) this.notified.add(datanode);
    }
    this.cursor = 0;
  }

  private reschedule(slot: number): void {
    const { map, replicas, deleter } = this.deps;
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      if ((map.flagsAt(slot, ref) & REPLICA_EXCESS) === 0) continue;
      const datanode = map.storageOf(slot, ref)?.datanode;
      if (datanode === undefined || !this.notified.has(datanode)) continue;
      deleter.repeat(slot, ref, replicas.stampAt(slot, ref), datanode);
    }
  }
}
