import type { BlockId } from '@rfs/base/ids';
import type { DatanodeStorageInfo } from '../datanodes/datanode.js';
import type { BlockRef } from '../types.js';

/** Beyond this number, new reports are dropped. Datanodes repeat their reports after each full block report. */
const MAX_REPORTS = 20_000;

interface CorruptionReport {
  readonly storage: DatanodeStorageInfo;
  readonly block: BlockRef;
  readonly reporter: string;
}

/**
 * The reports of corrupt replicas that a follower keeps until it becomes the leader, when their datanodes may be down.
 * A follower does not mark these replicas, because only the leader can have them verified.
 */
export class DeferredCorruptionReports {
  private readonly byStorage = new Map<DatanodeStorageInfo, Map<BlockId, CorruptionReport>>();
  private count = 0;

  add(report: CorruptionReport): void {
    const { storage, block } = report;
    this.remove(storage, block.id);
    if (this.count === MAX_REPORTS) return;
    this.byStorage.set(storage, (this.byStorage.get(storage) ?? new Map()).set(block.id, report));
    this.count++;
  }

  /** Drops the report of a replica that was verified or deleted. */
  remove(storage: DatanodeStorageInfo, id: BlockId): void {
    if (this.byStorage.get(storage)?.delete(id)) this.count--;
  }

  /** Drops the reports of a storage whose full block report has arrived, because this node may have missed repairs. */
  removeStorage(storage: DatanodeStorageInfo): void {
    this.count -= this.byStorage.get(storage)?.size ?? 0;
    this.byStorage.delete(storage);
  }

  /** Removes and returns all reports. */
  drain(): CorruptionReport[] {
    const reports = [...this.byStorage.values()].flatMap((each) => [...each.values()]);
    this.byStorage.clear();
    this.count = 0;
    return reports;
  }
}
