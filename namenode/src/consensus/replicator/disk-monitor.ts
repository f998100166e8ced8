import type { Clock } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import type { Journal } from '../journal/index.js';
import type { RaftCore } from '../raft/index.js';
import type { ApplyLoop } from './apply-loop.js';
import type { HungDiskKind } from './options.js';
import { diskHungRefusal } from './proposals/refusals.js';

/**
 * A disk is considered hung after this multiple of its latency limit, by which time a merely busy disk has responded.
 * This is the only limit for the store's disk: the store makes much larger writes than the journal, and this member
 * cannot tell whether the stores of other members are faster.
 */
const HUNG_FACTOR = 5;

/**
 * Monitors whether the disks of the journal and the store respond. A failing disk may stall without an error while its
 * namenode still sends heartbeats. A leader with a stalled journal therefore steps down if a majority has saved entries
 * that the leader has not. If all disks are busy, no other member would do better. A member with a stalled journal does
 * not become a candidate.
 */
export class HungDiskMonitor {
  private readonly journal: Journal;
  private readonly loop: ApplyLoop;
  private readonly clock: Clock;
  private readonly limitMs: number;
  private readonly onChange: (hung: HungDiskKind | undefined) => void;
  private hungDisk: HungDiskKind | undefined;
  private stepsDown = false;
  private checkedMs = Number.NEGATIVE_INFINITY;
  /** Like `stalledMs`, without the pauses of this process, which also stop its threads for disk I/O. */
  private observedStallMs = 0;

  /** `onChange` is called with each disk that now counts as hung, and with undefined once they all respond again. */
  constructor(
    journal: Journal,
    loop: ApplyLoop,
    clock: Clock,
    limitMs: number,
    onChange: (hung: HungDiskKind | undefined) => void = () => undefined,
  ) {
    this.journal = journal;
    this.loop = loop;
    this.clock = clock;
    this.limitMs = limitMs;
    this.onChange = onChange;
  }

  /**
   * The longest time between two calls of {@link check}. Shorter while a disk is hung, to detect its recovery quickly.
   */
  get checkIntervalMs(): number {
    return this.limitMs / (this.hungDisk === undefined ? 3 : 10);
  }

  /** How long this member has waited for the disk of the journal or of the state; 0 while both respond. */
  get stalledMs(): number {
    const nowMs = this.clock.monotonicMs();
    return nowMs - Math.min(this.journal.waitsSinceMs ?? nowMs, this.loop.pausedSinceMs ?? nowMs);
  }

  /** The problem as a text for operators; undefined when there is none. */
  get fault(): string | undefined {
    if (this.hungDisk === undefined) return undefined;
    return `The disk of the ${this.hungDisk} has not responded for ${Math.floor(this.stalledMs / 1000)} s`;
  }

  /** True when another member should lead. */
  get shouldStepDown(): boolean {
    return this.stepsDown;
  }

  /** Why changes cannot be accepted; undefined when they can. */
  get refusal(): Failure | undefined {
    return this.hungDisk === undefined ? undefined : diskHungRefusal(this.hungDisk);
  }

  /** Checks the disks. Returns true when a disk now counts as hung. */
  check(core: RaftCore): boolean {
    const nowMs = this.clock.monotonicMs();
    // After a pause of the whole process the disk may have completed the operation long ago, with the callback still
    // pending.
    const elapsedMs = nowMs - this.checkedMs;
    const wasPaused = elapsedMs > this.limitMs / 2;
    this.observedStallMs = Math.min(this.stalledMs, this.observedStallMs + (wasPaused ? 0 : elapsedMs));
    this.checkedMs = nowMs;
    if (wasPaused) return false;
    const journalMs = nowMs - (this.journal.waitsSinceMs ?? nowMs);
    const stateMs = nowMs - (this.loop.pausedSinceMs ?? nowMs);
    const isHung = (ms: number) => Math.min(ms, this.observedStallMs) >= HUNG_FACTOR * this.limitMs;
    const before = this.hungDisk;
    this.hungDisk = isHung(journalMs) ? 'journal' : isHung(stateMs) ? 'state' : undefined;
    const isLate = journalMs >= this.limitMs;
    core.setDiskStalled(isLate || this.hungDisk !== undefined);
    this.stepsDown = (isLate && core.isBehindQuorum) || this.hungDisk === 'state';
    if (before === this.hungDisk) return false;
    this.onChange(this.hungDisk);
    return this.hungDisk !== undefined;
  }
}
