import type { BlockId } from '@rfs/base/ids';
import type { DatanodeStorageInfo } from '../datanodes/datanode.js';
import type { BlockRef } from '../types.js';

/** Beyond this number, the oldest report is dropped. Datanodes repeat their reports after each full block report. */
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
  private readonly reports = new Map<string, CorruptionReport>();

  add(report: CorruptionReport): void {
    this.remove(report.storage, report.block.id);
    this.reports.set(keyOf(report.storage, report.block.id), report);
    if (this.reports.size > MAX_REPORTS) this.reports.delete(this.reports.keys().next().value as string);
  }

  /** Drops the report of a replica that was verified or deleted. */
  remove(storage: DatanodeStorageInfo, id: BlockId): void {
    if (this.reports.size > 0) this.reports.delete(keyOf(storage, id));
  }

  /** Removes and returns all reports. */
  drain(): CorruptionReport[] {
    const reports = [...this.reports.values()];
    this.reports.clear();
    return reports;
  }
}

function keyOf(storage: DatanodeStorageInfo, id: BlockId): string {
  return `${storage.id} ${id}`;
}
