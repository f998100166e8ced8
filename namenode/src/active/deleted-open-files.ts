import type { InodeId } from '@rfs/base/ids';
import { catchStoreCorruption, RowMiss } from '@rfs/base/store';
import { NAMENODE_LEASE_HOLDER } from '../clients/index.js';
import {
  isRetainedInode,
  retainedDeletionSpace,
  retainedReservationBytes,
  type StateMachine,
} from '../namespace/index.js';
import type { Steps } from '../runtime/index.js';

const FILES_PER_STEP = 100;

/**
 * Finds the files that were deleted while they were open, and are retained. Their writers can no longer close them, but
 * may renew their leases for days. Until its recovery, such a file has no length, and counts with a whole block.
 */
export class DeletedOpenFileFinder {
  private readonly machine: StateMachine;
  /** The totals of the retained files at the last search that found none. */
  private searchedTotals = '';

  constructor(machine: StateMachine) {
    this.machine = machine;
  }

  /** Up to `limit` files whose recovery has not begun. PERF: reads the open files only if a retained one reserves space. */
  *find(limit: number): Steps<InodeId[]> {
    const { machine } = this;
    const { tree, leases } = machine;
    const totals = this.read(() => {
      const reservedBytes = retainedReservationBytes(tree);
      return reservedBytes === 0 ? undefined : `${reservedBytes} ${retainedDeletionSpace(tree).files}`;
    });
    if (totals === undefined) this.searchedTotals = '';
    if (totals === undefined || totals === this.searchedTotals) return [];
    const found: InodeId[] = [];
    let count = 0;
    for (const holder of leases.allHolders()) {
      if (holder === NAMENODE_LEASE_HOLDER) continue;
      for (const id of leases.filesOf(holder)) {
        if (this.isRetained(id) && found.push(id) === limit) return found;
        if (++count % FILES_PER_STEP === 0) yield;
      }
    }
    if (found.length === 0) this.searchedTotals = totals;
    return found;
  }

  /** False also for a file whose rows cannot be read now. It is then recovered when its lease expires. */
  isRetained(id: InodeId): boolean {
    return this.read(() => isRetainedInode(this.machine.tree, id)) === true;
  }

  private read<T>(work: () => T): T | undefined {
    const result = this.machine.misses.orMiss(() => catchStoreCorruption(work));
    return result instanceof RowMiss ? undefined : result;
  }
}
