import { minOf } from '@rfs/base/collections';
import type { Datanode } from '../datanodes/datanode.js';
import type { MappedReplica } from '../map/block-map.js';
import { SlotBytes, SlotRing } from '../map/slot-collections.js';

/** The longest backoff is 2^this redundancy intervals, by default 96 s. */
const MAX_BACKOFF_LEVEL = 5;
/** The attempts of this many blocks are kept on the heap. Further blocks only back off, and draw their sources. */
const MAX_BLOCKS = 100_000;
const ATTEMPTS_PER_BLOCK = 16;
/** A target, or a rack, is avoided after this many failures. A single one does not justify a worse placement. */
const TARGET_FAILURES = 2;
const RACK_FAILURES = 4;

/** The datanodes of a failed task. Which of them has caused the failure is not known, so it counts only for its block. */
export interface FailedRepairAttempt {
  /** Undefined for a pull and a decoding, which choose among several sources themselves. */
  readonly source: Datanode | undefined;
  readonly target: Datanode;
}

/** The failed attempts of the blocks under repair, and their exponential backoff. */
export class RepairFailures {
  private readonly counts = new SlotBytes();
  private readonly attempts = new Map<number, readonly FailedRepairAttempt[]>();
  /** Level n becomes due in every 2^n-th interval, so no time is stored for a block. */
  private readonly levels = Array.from({ length: MAX_BACKOFF_LEVEL + 1 }, () => ({ slots: new SlotRing(), due: 0 }));
  private interval = 0;

  /** At most 255. */
  countOf(slot: number): number {
    return this.counts.get(slot);
  }

  /** The latest attempts, oldest first. */
  attemptsOf(slot: number): readonly FailedRepairAttempt[] {
    return this.attempts.get(slot) ?? [];
  }

  /** Records a failure, and begins the backoff. */
  add(slot: number, attempt: FailedRepairAttempt): void {
    const earlier = this.countOf(slot);
    this.counts.set(slot, Math.min(earlier + 1, 255));
    this.levels[Math.min(earlier, MAX_BACKOFF_LEVEL)]!.slots.push(slot);
    if (this.attempts.size < MAX_BLOCKS || this.attempts.has(slot))
      this.attempts.set(slot, [...this.attemptsOf(slot), attempt].slice(-ATTEMPTS_PER_BLOCK));
  }

  /** Gives all datanodes another chance. The backoff keeps growing. */
  forgetAttempts(slot: number): void {
    this.attempts.delete(slot);
  }

  forget(slot: number): void {
    this.counts.set(slot, 0);
    this.attempts.delete(slot);
  }

  beginInterval(): void {
    this.interval++;
    for (const [n, level] of this.levels.entries()) if (this.interval % 2 ** n === 0) level.due = level.slots.size;
  }

  /** Takes a slot whose backoff has ended, or returns -1. Its block may have been repaired or removed meanwhile. */
  takeDue(): number {
    const level = this.levels.find(({ due }) => due > 0);
    if (level === undefined) return -1;
    level.due--;
    return level.slots.shift();
  }
}

/** How many of the attempts had this source. */
export function countFailuresOfSource(attempts: readonly FailedRepairAttempt[], source: Datanode | undefined): number {
  return attempts.filter((attempt) => attempt.source === source).length;
}

/** The replicas that have failed least often as a source. So each is tried before any is tried again. */
export function leastFailedSources(
  attempts: readonly FailedRepairAttempt[],
  sources: MappedReplica[],
): MappedReplica[] {
  if (attempts.length === 0) return sources;
  const counts = sources.map(({ storage }) => countFailuresOfSource(attempts, storage.datanode));
  return sources.filter((_, at) => counts[at] === minOf(counts));
}

/**
 * The sets of targets to avoid, the largest first. The ring, or the only rack that a block lacks, would otherwise get an
 * unreachable target for ever.
 */
export function targetsToAvoid(attempts: readonly FailedRepairAttempt[]): Datanode[][] {
  if (attempts.length < TARGET_FAILURES) return [];
  const failed = attempts.map(({ target }) => target);
  const targets = repeated(failed, TARGET_FAILURES);
  const racks = failed.map(({ rack }) => rack);
  const neighbours = repeated(racks, RACK_FAILURES).flatMap(({ datanodes }) => datanodes);
  return [neighbours.length === 0 ? [] : neighbours.concat(targets), targets].filter(({ length }) => length > 0);
}

function repeated<T>(items: readonly T[], times: number): T[] {
  return [...new Set(items)].filter((item) => items.filter((other) => other === item).length >= times);
}
