import type { LogIndex } from '@rfs/base/ids';
import type { PeerId } from '../types.js';

interface HeldRead {
  readonly context: number;
  /** The requesting member: this one, or a follower that forwarded the read. */
  readonly from: PeerId;
  /** The tick in which the read was requested. */
  readonly tick: number;
}

export interface PendingRead extends HeldRead {
  /** The commit index when the read was requested. */
  readonly index: LogIndex;
  /** The round of heartbeats that confirms that there was no other leader at that time. */
  readonly round: number;
}

/**
 * A leader's linearizable reads (thesis 6.4) and its rounds of heartbeats. The rounds also renew its lease (thesis
 * 6.4.1).
 */
export class ReadIndexQueue {
  /** Reads that were requested before the first entry of the term was committed. */
  private early: HeldRead[] = [];
  private pending: PendingRead[] = [];
  private lastRound = 0;
  /**
   * The first round of each tick whose rounds are not confirmed yet, oldest first. Rounds older than an election
   * timeout are removed, because a lease from that time has expired. This matters for a leader without other members:
   * it starts rounds for months, and no member confirms them.
   */
  private rounds: { readonly round: number; readonly tick: number }[] = [];
  /** The tick at which the newest confirmed round was sent. */
  confirmedTick = Number.NEGATIVE_INFINITY;

  get newestRound(): number {
    return this.lastRound;
  }

  get hasUnconfirmed(): boolean {
    return this.rounds.length > 0 || this.pending.length > 0;
  }

  /** Keeps a read until the leader knows what is committed. */
  hold(context: number, from: PeerId, tick: number): void {
    this.early.push({ context, from, tick });
  }

  takeHeld(): HeldRead[] {
    const held = this.early;
    this.early = [];
    return held;
  }

  /** Starts a round of heartbeats at `tick`. Returns its number. */
  beginRound(tick: number): number {
    const round = ++this.lastRound;
    if (this.rounds[this.rounds.length - 1]?.tick !== tick) this.rounds.push({ round, tick });
    return round;
  }

  /** Adds a read that needs the next round of heartbeats. */
  add(context: number, from: PeerId, index: LogIndex, tick: number): void {
    this.pending.push({ context, from, index, tick, round: this.lastRound + 1 });
  }

  /** Removes everything that was requested or sent before `tick`. The callers have already failed or retried. */
  expireBefore(tick: number): void {
    if (this.rounds.length > 0 && this.rounds[0]!.tick < tick)
      this.rounds = this.rounds.filter((sent) => sent.tick >= tick);
    if (this.early.length > 0) this.early = this.early.filter((read) => read.tick >= tick);
    if (this.pending.length > 0) this.pending = this.pending.filter((read) => read.tick >= tick);
  }

  /** Records that a majority has acknowledged `round`. Returns the reads that may now be served. */
  confirm(round: number): PendingRead[] {
    while (this.rounds.length > 0 && this.rounds[0]!.round <= round) this.confirmedTick = this.rounds.shift()!.tick;
    const confirmed = this.pending.filter((read) => read.round <= round);
    if (confirmed.length > 0) this.pending = this.pending.filter((read) => read.round > round);
    return confirmed;
  }

  /** Discards all reads and rounds after a loss of leadership. */
  clear(): void {
    this.early = [];
    this.pending = [];
    this.rounds = [];
    this.confirmedTick = Number.NEGATIVE_INFINITY;
  }
}
