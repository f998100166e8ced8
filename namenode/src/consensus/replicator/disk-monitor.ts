import type { Clock } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import type { Journal } from '../journal/index.js';
import type { RaftCore } from '../raft/index.js';
import type { ApplyLoop } from './apply-loop.js';
import type { HungDisk } from './options.js';
import { diskHung } from './proposals/refusals.js';

/**
 * A disk counts as hung when it is late by this many times its limit, because a busy disk has answered by then. For the
 * state this is the only limit: the state is written in far larger pieces than the journal, and this member cannot see
 * whether the others are faster.
 */
const HUNG_FACTOR = 5;

/**
 * Watches whether the disks of the journal and of the state respond. A dying disk may stop answering without an error,
 * and its namenode still sends heartbeats. So a leader whose journal is late steps down if a majority has saved
 * entries that it has not saved itself. If all disks are busy, no other member would be better. A member whose journal
 * is late does not become a candidate.
 */
export class DiskMonitor {
  private readonly journal: Journal;
  private readonly loop: ApplyLoop;
  private readonly clock: Clock;
  private readonly limitMs: number;
  private readonly onChange: (hung: HungDisk | undefined) => void;
  private hungDisk: HungDisk | undefined;
  private stepsDown = false;
  private checkedMs = Number.NEGATIVE_INFINITY;

  /** `onChange` is called with each disk that now counts as hung, and with undefined once they all respond again. */
  constructor(
    journal: Journal,
    loop: ApplyLoop,
    clock: Clock,
    limitMs: number,
    onChange: (hung: HungDisk | undefined) => void = () => undefined,
  ) {
    this.journal = journal;
    this.loop = loop;
    this.clock = clock;
    this.limitMs = limitMs;
    this.onChange = onChange;
  }

  /** The longest time between two calls of {@link check}. It is short while a disk is hung, to notice its return. */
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
    return `The disk of the ${this.hungDisk} has not answered for ${Math.floor(this.stalledMs / 1000)} s`;
  }

  /** True when another member should lead. */
  get shouldStepDown(): boolean {
    return this.stepsDown;
  }

  /** Why changes cannot be accepted; undefined when they can. */
  get refusal(): Failure | undefined {
    return this.hungDisk === undefined ? undefined : diskHung(this.hungDisk);
  }

  /** Checks the disks. Returns true when a disk now counts as hung. */
  check(core: RaftCore): boolean {
    const nowMs = this.clock.monotonicMs();
    // After a pause of the whole process the disk may have answered long ago, but the answer was not processed yet.
    const wasPaused = nowMs - this.checkedMs > this.limitMs / 2;
    this.checkedMs = nowMs;
    if (wasPaused) return false;
    const journalMs = nowMs - (this.journal.waitsSinceMs ?? nowMs);
    const stateMs = nowMs - (this.loop.pausedSinceMs ?? nowMs);
    const hungMs = HUNG_FACTOR * this.limitMs;
    const before = this.hungDisk;
    this.hungDisk = journalMs >= hungMs ? 'journal' : stateMs >= hungMs ? 'state' : undefined;
    const isLate = journalMs >= this.limitMs;
    core.setDiskStalled(isLate || this.hungDisk !== undefined);
    this.stepsDown = (isLate && core.isBehindQuorum) || this.hungDisk === 'state';
    if (before === this.hungDisk) return false;
    this.onChange(this.hungDisk);
    return this.hungDisk !== undefined;
  }
}
