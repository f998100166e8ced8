import type { Clock, Timer } from '@rfs/base/env';

/** The longest delay of a response. */
const MAX_DELAY_MS = 100;
/** A follower responds at once to this many reports in `MAX_DELAY_MS`, so a quiet cluster has no delay. */
const PROMPT_REPORTS = 10;
/** The leader's delay for each call in its queue: about the time that a call takes. */
const DELAY_PER_CALL_MS = 0.05;
/** The leader responds at once unless the delay is at least this long. */
const MIN_DELAY_MS = 2;

/** What the pacer needs to know about this namenode. */
export interface PacedNamenode {
  readonly isLeader: () => boolean;
  /** The number of clients' calls that wait for their turn. */
  readonly queuedCalls: () => number;
  /** The number of clients' calls that wait for the report of a replica. */
  readonly callsAwaitingReports: () => number;
}

/**
 * Delays a busy namenode's responses to incremental reports. A datanode has one report in flight to each namenode, and
 * collects its later changes meanwhile. So it makes fewer calls, and a call costs more than the replicas in it.
 *
 * `complete` needs the leader's reports. So the leader delays a response only as long as a client's call is queued
 * anyway, and not while a call waits for a report.
 */
export class IncrementalReportPacer {
  private readonly clock: Clock;
  private readonly namenode: PacedNamenode;
  private periodEndMs = Number.NEGATIVE_INFINITY;
  private periodReports = 0;
  private timer: Timer | undefined;
  private readonly delayed: (() => void)[] = [];

  constructor(clock: Clock, namenode: PacedNamenode) {
    this.clock = clock;
    this.namenode = namenode;
  }

  /** Calls `respond` now, or later together with the other delayed ones. The report must have been processed. */
  pace(respond: () => void): void {
    const delayMs = this.namenode.isLeader() ? this.leaderDelayMs() : this.followerDelayMs();
    if (delayMs === 0) respond();
    else if (this.delayed.push(respond) === 1) this.timer = this.clock.setTimer(delayMs, this.release);
  }

  /** Sends the delayed responses now. */
  readonly release = (): void => {
    this.timer?.cancel();
    this.timer = undefined;
    for (const respond of this.delayed.splice(0)) respond();
  };

  private leaderDelayMs(): number {
    const delayMs = this.namenode.queuedCalls() * DELAY_PER_CALL_MS;
    return delayMs < MIN_DELAY_MS || this.namenode.callsAwaitingReports() > 0 ? 0 : Math.min(delayMs, MAX_DELAY_MS);
  }

  private followerDelayMs(): number {
    const nowMs = this.clock.monotonicMs();
    if (nowMs >= this.periodEndMs) {
      this.periodEndMs = nowMs + MAX_DELAY_MS;
      this.periodReports = 0;
    }
    return ++this.periodReports <= PROMPT_REPORTS ? 0 : this.periodEndMs - nowMs;
  }
}
