import { assert } from '@rfs/base/assert';
import type { Clock } from '@rfs/base/env';
import type { LogIndex } from '@rfs/base/ids';
import type { Journal } from '../../journal/index.js';
import type { ReplicatorLimits } from '../options.js';
import type { Defer } from '../types.js';

/** The number of timestamps recorded per retention period, which determines the precision of entry ages. */
const MARKS = 40;

/**
 * Log compaction (thesis 5). Removes old segments of the journal, one after another, once they exceed the retained size
 * or age. The store is the snapshot, so no checkpoint has to be written. It never removes entries that this node's
 * state, the group, or a member that is fetching a snapshot still needs.
 */
export class LogCompactor {
  private readonly journal: Journal;
  private readonly limits: ReplicatorLimits;
  private readonly clock: Clock;
  private readonly defer: Defer;
  private readonly failed: (error: Error) => void;
  /** The index up to which the states of the group's namenodes contain all entries. */
  private readonly groupDurable: () => number;
  private readonly pins = new Set<{ readonly index: LogIndex }>();
  private marks: { readonly index: LogIndex; readonly atMs: number }[] = [];
  private target = 0 as LogIndex;
  private forcedTarget = 0;
  private scheduled = false;
  private stopped = false;

  constructor(
    journal: Journal,
    limits: ReplicatorLimits,
    clock: Clock,
    defer: Defer,
    groupDurable: () => number,
    failed: (error: Error) => void,
  ) {
    this.journal = journal;
    this.limits = limits;
    this.clock = clock;
    this.defer = defer;
    this.groupDurable = groupDurable;
    this.failed = failed;
  }

  /** The state of this node no longer needs the entries below `index`. */
  compactBelow(index: LogIndex): void {
    this.target = Math.max(this.target, index) as LogIndex;
    const nowMs = this.clock.monotonicMs();
    const newest = this.marks[this.marks.length - 1];
    if (newest === undefined || nowMs - newest.atMs >= this.limits.retainedMs / MARKS) {
      this.marks.push({ index: this.target, atMs: nowMs });
      this.agedBelow();
    }
    this.check();
  }

  /**
   * Keeps the entries above `index` until the returned function is called, but only while the journal is below half of
   * its maximum length.
   */
  pinAbove(index: LogIndex): () => void {
    const pin = { index };
    this.pins.add(pin);
    return () => {
      this.pins.delete(pin);
    };
  }

  /** Removes the entries below `index`, which must be durable in the state, even if they are retained for others. */
  dropBelow(index: LogIndex): void {
    this.forcedTarget = index;
    this.check();
  }

  /** Schedules a compaction check, because fewer entries may be needed now. */
  check(): void {
    if (this.scheduled) return;
    this.scheduled = true;
    this.defer(this.compact);
  }

  stop(): void {
    this.stopped = true;
  }

  private readonly compact = (): void => {
    this.scheduled = false;
    if (this.stopped) return;
    let limit = this.journal.sizeBytes > this.limits.retainedBytes ? this.target : this.agedBelow();
    limit = Math.min(limit, this.groupDurable() + 1) as LogIndex;
    // A large journal ignores pins, because reaching its size limit would block all writes. A member that is too slow
    // to fetch its snapshot gets a new one.
    const keepsPins = this.journal.sizeBytes <= this.limits.maxJournalBytes / 2;
    if (keepsPins) for (const { index } of this.pins) limit = Math.min(limit, index + 1) as LogIndex;
    assert(limit <= this.target, 'log compaction would remove entries that are not durable in the state');
    this.journal.truncatePrefix(Math.max(limit, this.forcedTarget) as LogIndex, this.onTruncated);
  };

  private readonly onTruncated = (error: Error | null): void => {
    if (error === null) this.check();
    else this.failed(error);
  };

  /** The index below which this node's state has not needed the entries for the whole age limit. */
  private agedBelow(): LogIndex {
    const oldMs = this.clock.monotonicMs() - this.limits.retainedMs;
    const last = this.marks.findLastIndex(({ atMs }) => atMs <= oldMs);
    if (last < 0) return 0 as LogIndex;
    this.marks = this.marks.slice(last);
    return this.marks[0]!.index;
  }
}
