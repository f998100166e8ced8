import { type Failure, isFailure } from '@rfs/base/failure';
import {
  type Caller,
  compareSnapshots,
  type DiffModifiedEntry,
  filterVisibleDiffEntries,
  type PendingSnapshotDiff,
  type Refusal,
  type StateMachine,
  snapshotReadPermissionScans,
} from '../../namespace/index.js';
import { SCAN_ENTRIES_PER_STEP, type ScanScheduler, type TimeSlicedWork } from '../../runtime/index.js';

/** The changes between two states of a directory. */
export interface SnapshotDiff {
  readonly root: string;
  readonly changes: readonly DiffModifiedEntry[];
  readonly forwards: boolean;
}

/** A snapshot diff with more entries than this is not cached. */
const MAX_KEPT_ENTRIES = 200_000;

interface Cached {
  readonly key: string;
  readonly compared: SnapshotDiff;
}

/**
 * Compares snapshots, in slices. The last diff between two snapshots is cached for its next page, because snapshots
 * never change.
 */
export class SnapshotDiffService {
  private readonly machine: StateMachine;
  private readonly scans: ScanScheduler;
  private last: Cached | undefined;

  constructor(machine: StateMachine, scans: ScanScheduler) {
    this.machine = machine;
    this.scans = scans;
  }

  /** Finds the changes between `from` and `to`, which are names of snapshots. An empty name means the present state. */
  find(caller: Caller, path: string, from: string, to: string, done: (found: SnapshotDiff | Failure) => void): void {
    const { tree } = this.machine;
    this.scans.addSnapshotScan(
      (store) => {
        const comparison = compareSnapshots(tree, store, caller, path, from, to);
        return this.comparing(snapshotReadPermissionScans(tree, store, caller, path, [to, from]), comparison, done);
      },
      done,
      caller.user,
    );
  }

  /** A caller without read permission is refused first, even if other things are wrong too. */
  private comparing(
    checks: ReturnType<typeof snapshotReadPermissionScans>,
    comparison: PendingSnapshotDiff | Refusal,
    done: (found: SnapshotDiff | Refusal) => void,
  ): TimeSlicedWork {
    const pending = [...checks];
    return {
      step: () => {
        const scan = pending.at(-1);
        if (scan !== undefined) {
          if (!scan.step(SCAN_ENTRIES_PER_STEP)) return false;
          pending.pop();
          if (scan.refusal === undefined) return false;
          done(scan.refusal);
          return true;
        }
        if (isFailure(comparison)) {
          done(comparison);
          return true;
        }
        const known = this.last !== undefined && this.last.key === comparison.key ? this.last.compared : undefined;
        if (known === undefined && comparison.difference?.step() === false) return false;
        const diff = known ?? comparison.difference?.refusal ?? this.cache(comparison);
        done(isFailure(diff) ? diff : { ...diff, changes: filterVisibleDiffEntries(diff.changes, checks) });
        return true;
      },
    };
  }

  private cache({ key, root, forwards, difference }: PendingSnapshotDiff): SnapshotDiff {
    const compared = { root, forwards, changes: difference?.changes ?? [] };
    let entries = 0;
    for (const { created, deleted } of compared.changes) entries += 1 + created.length + deleted.length;
    if (key !== undefined && entries <= MAX_KEPT_ENTRIES) this.last = { key, compared };
    return compared;
  }
}
