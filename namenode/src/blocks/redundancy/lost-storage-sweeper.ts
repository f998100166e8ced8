import type { Datanode } from '../datanodes/datanode.js';
import { MAX_STORAGES } from '../datanodes/storage-table.js';
import type { BlockMap } from '../map/block-map.js';
import type { BlockMapReplicaUpdater } from '../map/replica-updater.js';
import type { RedundancyMonitor } from './redundancy-monitor.js';

interface Deps {
  readonly map: BlockMap;
  readonly replicas: BlockMapReplicaUpdater;
  readonly redundancy: RedundancyMonitor;
}

/**
 * Removes the replicas of lost storages from the map, incrementally. One pass over all blocks handles all storages that
 * were lost before it started. These replicas stop counting at once, because the StorageTable bits of their storage
 * index are cleared.
 */
export class LostStorageSweeper {
  private readonly deps: Deps;
  private waiting: number[] = [];
  private running: number[] = [];
  private readonly lost = new Uint8Array(MAX_STORAGES);
  /** The datanodes that had the storages whose replicas are being removed. */
  private readonly owners = new Map<number, Datanode>();
  private slot = 0;

  constructor(deps: Deps) {
    this.deps = deps;
  }

  /** True while replicas of lost storages are left. */
  get active(): boolean {
    return this.running.length + this.waiting.length > 0;
  }

  /** Schedules the removal of all replicas with this storage index. The index may be reused afterwards. */
  add(index: number): void {
    const empty = this.deps.map.table.get(index)?.replicaCount === 0;
    const { map } = this.deps;
    const owner = map.table.get(index)?.datanode;
    map.table.detach(index);
    if (empty) map.table.release(index);
    else this.waiting.push(index);
    if (owner !== undefined && !empty) this.owners.set(index, owner);
  }

  /** Checks up to four times `budget` blocks. Returns the remaining budget. */
  step(budget: number): number {
    let left = budget;
    while (left > 0 && this.active) {
      if (this.running.length === 0) this.begin();
      left = this.sweep(left);
    }
    return left;
  }

  private begin(): void {
    this.running = this.waiting;
    this.waiting = [];
    this.slot = 0;
    for (const index of this.running) this.lost[index] = 1;
  }

  private sweep(budget: number): number {
    const { map, replicas, redundancy } = this.deps;
    let left = budget;
    while (left > 0 && this.slot < map.highSlot) {
      const slot = this.slot++;
      left -= 0.25;
      if (!map.inUse(slot)) continue;
      let owner: Datanode | undefined;
      for (let ref = map.first(slot); ref >= 0;) {
        if (this.lost[map.storageAt(slot, ref)] === 0) {
          ref = map.next(slot, ref);
          continue;
        }
        owner = this.owners.get(map.storageAt(slot, ref));
        replicas.drop(slot, ref);
        left -= 0.75;
        ref = map.first(slot);
      }
      if (owner !== undefined) redundancy.recordLoss(slot, owner.alive ? 'VOLUME_FAILED' : 'DIED', owner);
    }
    if (this.slot >= map.highSlot) {
      for (const index of this.running) {
        this.lost[index] = 0;
        this.owners.delete(index);
        map.table.release(index);
      }
      this.running = [];
    }
    return left;
  }
}
