import type { LogIndex } from '@rfs/base/ids';
import type { PeerProgress } from './ready.js';

/**
 * How a leader sends to one member (thesis 10.2.1, 10.2.2):
 * - `probe`: one append at a time, until the leader knows where the logs agree
 * - `replicate`: many appends without waiting for responses, within the window
 * - `snapshot`: no appends until the member has fetched a snapshot
 */
export type FollowerProgressState = 'probe' | 'replicate' | 'snapshot';

/**
 * What a leader knows about one follower: nextIndex and matchIndex of the Raft paper, and the window for pipelining and
 * flow control.
 */
export class FollowerProgress {
  /** The member's log is durable and equal to the leader's up to this index. */
  match = 0 as LogIndex;
  /** The next entry to send. */
  next: LogIndex;
  state: FollowerProgressState = 'probe';
  /** True after a probe was sent, until the member responds to the probe or to the next heartbeat. */
  paused = false;
  /** True if the member has responded since the last quorum check. */
  recentlyActive = false;
  /** The leader's tick at the member's last response. */
  lastContactTick = 0;
  /** The newest round of heartbeats that the member has acknowledged. */
  confirmedRound = 0;
  /** The newest log version that the member's release supports, and the tick in which the member last reported it. */
  knownVersion = 0;
  versionTick = Number.NEGATIVE_INFINITY;
  /** In the state `snapshot`: the newest round of heartbeats when InstallSnapshot was sent. */
  snapshotRound = 0;
  /**
   * The leader's last index in the tick `goalTick`. The member is caught up when its match index reaches this index.
   */
  private goal: LogIndex;
  private goalTick = Number.NEGATIVE_INFINITY;
  private readonly maxCount: number;
  private readonly maxBytes: number;
  private lastIndexes: LogIndex[] = [];
  private sizes: number[] = [];
  private bytes = 0;

  /** The window allows `maxCount` appends and `maxBytes` of entries. */
  constructor(next: LogIndex, maxCount: number, maxBytes: number) {
    this.next = next;
    this.goal = (next - 1) as LogIndex;
    this.maxCount = maxCount;
    this.maxBytes = maxBytes;
  }

  /** True when nothing may be sent at the moment. */
  get isBlocked(): boolean {
    if (this.state === 'probe') return this.paused;
    return this.state === 'snapshot' || this.sizes.length >= this.maxCount || this.bytes >= this.maxBytes;
  }

  /** Records that the log ends with `last` in the tick `now`. */
  measure(last: LogIndex, now: number): void {
    if (this.match < this.goal) return;
    this.goal = last;
    this.goalTick = now;
  }

  /** Summarizes the member's progress and responses since the tick `since`. */
  since(since: number): PeerProgress {
    return {
      match: this.match,
      reachable: this.lastContactTick > since,
      isCaughtUp: this.match >= this.goal || this.goalTick >= since,
      knownVersion: this.versionTick > since ? this.knownVersion : undefined,
    };
  }

  /** Records that an append with entries up to `last` was sent. */
  sent(last: LogIndex, count: number, bytes: number): void {
    if (this.state === 'probe') {
      this.paused = true;
      return;
    }
    if (count === 0) return;
    this.next = (last + 1) as LogIndex;
    this.lastIndexes.push(last);
    this.sizes.push(bytes);
    this.bytes += bytes;
  }

  /** Records that the member has all entries up to `index`. Returns true if the match index advanced. */
  accepted(index: LogIndex): boolean {
    let freed = 0;
    while (freed < this.lastIndexes.length && this.lastIndexes[freed]! <= index) this.bytes -= this.sizes[freed++]!;
    if (freed > 0) {
      this.lastIndexes.splice(0, freed);
      this.sizes.splice(0, freed);
    }
    this.next = Math.max(this.next, index + 1) as LogIndex;
    if (index <= this.match) return false;
    this.match = index;
    this.paused = false;
    return true;
  }

  /**
   * Records that the member rejected the entries after `refused`, and that its log may match up to `hint`. Returns
   * false for a stale response.
   */
  refused(refused: LogIndex, hint: LogIndex): boolean {
    if (this.state === 'replicate') {
      if (refused <= this.match) return false;
      this.becomeProbe();
      return true;
    }
    if (this.next - 1 !== refused) return false;
    this.next = Math.max(Math.min(refused, hint + 1), this.match + 1) as LogIndex;
    this.paused = false;
    return true;
  }

  /** Switches to probing, starting after `hint` or the match index, whichever is higher. */
  becomeProbe(hint = this.match): void {
    this.reset('probe');
    this.next = (Math.max(this.match, hint) + 1) as LogIndex;
  }

  becomeReplicate(): void {
    this.reset('replicate');
    this.next = (this.match + 1) as LogIndex;
  }

  becomeSnapshot(round: number): void {
    this.reset('snapshot');
    this.snapshotRound = round;
  }

  /** Allows another probe after a heartbeat response, because the previous probe may have been lost. */
  resume(): void {
    this.paused = false;
  }

  private reset(state: FollowerProgressState): void {
    this.state = state;
    this.paused = false;
    this.lastIndexes = [];
    this.sizes = [];
    this.bytes = 0;
  }
}
