import type { Clock, Timer } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import type { Journal } from '../../journal/index.js';
import type { LogApplier } from '../types.js';
import { diskFullRefusal, journalTooLargeRefusal } from './refusals.js';

/** Operators are warned when the journal reaches these fractions of its limit. */
const WARN_AT = [0.5, 0.75, 0.9];

/**
 * Decides whether the journal and the store can accept more writes. A write that failed because the disk was full is
 * retried after a delay. If the journal reaches its size limit with entries that a lagging namenode needs, new writes
 * are rejected and no entries are dropped.
 */
export class DiskSpaceGuard {
  /**
   * True if the disk is nearly full, so that another member should lead. Cleared after one leadership transfer: the
   * other members' disks may be just as full, and superusers then need a stable leader to free space.
   */
  wantsHandover = false;
  private readonly journal: Journal;
  private readonly applier: Pick<LogApplier, 'isDiskFull'>;
  private readonly clock: Clock;
  private readonly retryMs: number;
  private readonly maxBytes: number;
  private readonly onJournalGrowth: (bytes: number, maxBytes: number) => void;
  private warnings = 0;
  private tooLong = false;
  private full = false;
  private timer: Timer | undefined;

  /** `onJournalGrowth` is called when the journal has reached half of `maxBytes`, and at each later threshold. */
  constructor(
    journal: Journal,
    applier: Pick<LogApplier, 'isDiskFull'>,
    clock: Clock,
    retryMs: number,
    maxBytes: number,
    onJournalGrowth: (bytes: number, maxBytes: number) => void = () => undefined,
  ) {
    this.journal = journal;
    this.applier = applier;
    this.clock = clock;
    this.retryMs = retryMs;
    this.maxBytes = maxBytes;
    this.onJournalGrowth = onJournalGrowth;
  }

  /** Why no change can be accepted now; undefined when one can. */
  get refusal(): Failure | undefined {
    const { fullDisk } = this;
    if (fullDisk !== undefined) return diskFullRefusal(fullDisk);
    return this.tooLong && this.checkSize() ? journalTooLargeRefusal(this.maxBytes) : undefined;
  }

  /** The component whose last write failed on a full disk, if any. */
  get fullDisk(): 'journal' | 'store' | undefined {
    if (this.full) return 'journal';
    return this.applier.isDiskFull === true ? 'store' : undefined;
  }

  get isFull(): boolean {
    return this.fullDisk !== undefined;
  }

  /** A write has failed because the disk is full. */
  onDiskFull(): void {
    this.full = true;
    this.timer = this.clock.setTimer(this.retryMs, () => this.journal.retry());
  }

  /** A write has succeeded. */
  onWriteSucceeded(): void {
    this.full = false;
  }

  /** Checks the length of the journal. Returns true when it has reached its limit. */
  checkSize(): boolean {
    const bytes = this.journal.sizeBytes;
    this.tooLong = bytes >= this.maxBytes;
    const steps = WARN_AT.filter((share) => bytes >= share * this.maxBytes).length;
    if (steps > this.warnings) this.onJournalGrowth(bytes, this.maxBytes);
    this.warnings = steps;
    return this.tooLong;
  }

  stop(): void {
    this.timer?.cancel();
  }
}
