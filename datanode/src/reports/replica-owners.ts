import { ByteReader } from '@rfs/base/bytes';
import { IdToIntMap } from '@rfs/base/collections';
import { type BlockId, issuingNameserviceOf } from '@rfs/base/ids';
import type { RfsReportScopeProto } from '@rfs/protocol/messages';

/** A nameservice's ownership is forgotten when no leader of the nameservice has responded for this many heartbeats. */
const MAX_MISSED_HEARTBEATS = 10;

/** A namenode that receives replica reports. */
export interface ReportRecipient {
  /** The number of the namenode's nameservice; undefined while the namenode receives reports of all replicas. */
  readonly nameservice: number | undefined;
  /** True while the namenode responds but has not received a full report since the datanode registered. */
  readonly awaitsFirstReport: boolean;
  /** Reports the current state of a replica, or its absence, to the namenode. */
  recheck(id: BlockId): void;
  /** Schedules a full report, because there are too many rechecks. */
  overflow(): void;
}

/**
 * Tracks which nameservice of a federation owns each replica. A replica without a known owner is reported to all
 * nameservices, so forgetting an owner is always safe. The map is not persisted and is empty at startup. With a single
 * nameservice it has no entries.
 */
export class ReplicaNameserviceTracker {
  readonly recipients = new Set<ReportRecipient>();
  /** The number of replica changes that were reported to several nameservices. */
  broadcastCount = 0;
  private readonly owners = new IdToIntMap();
  /**
   * The time of the last response from each nameservice's leader, in monotonic ms. Unresponsive nameservices are
   * removed.
   */
  private readonly leaders = new Map<number, number>();
  private readonly exists: (id: BlockId) => boolean;
  private floorStamp = 0;
  private lastContactMs = 0;
  private isRepeatDue = false;

  /** @param exists is true while the datanode has a replica of the block */
  constructor(exists: (id: BlockId) => boolean) {
    this.exists = exists;
  }

  /** Returns the number of the nameservice that owns the replica, or undefined if it is unknown. */
  of(id: BlockId): number | undefined {
    const owner = this.owners.get(id);
    return this.leaders.has(owner) ? owner : undefined;
  }

  /** The owner of the replica if it is known, and otherwise the nameservice that issued the generation stamp. */
  probableOwner(id: BlockId, stamp: number): number {
    return this.of(id) ?? issuingNameserviceOf(stamp, this.floorStamp);
  }

  /** Records a heartbeat response from a namenode. */
  onHeartbeatResponse(scope: RfsReportScopeProto, isLeader: boolean, nowMs: number, heartbeatMs: number): void {
    const silentMs = MAX_MISSED_HEARTBEATS * heartbeatMs;
    // If no namenode has responded for a while, this datanode was the one that was partitioned.
    const wasCutOff = nowMs - this.lastContactMs > silentMs / 2;
    this.lastContactMs = nowMs;
    this.floorStamp = scope.floorStamp;
    if (isLeader) this.leaders.set(scope.nameservice, nowMs);
    for (const [nameservice, lastMs] of this.leaders) {
      if (wasCutOff) this.leaders.set(nameservice, nowMs);
      else if (nowMs - lastMs > silentMs) {
        this.leaders.delete(nameservice);
        this.repeatUnowned();
      }
    }
  }

  /**
   * Records that a client is writing a replica. The nameservice that issued the generation stamp is taken as the owner.
   */
  recordWrite(id: BlockId, stamp: number): void {
    if (this.leaders.size > 0 && !this.owners.has(id))
      this.owners.set(id, issuingNameserviceOf(stamp, this.floorStamp));
  }

  /** Records that a change of the replica was reported. */
  reported(id: BlockId, isDeleted: boolean): void {
    if (this.leaders.size > 1 && this.of(id) === undefined) this.broadcastCount++;
    if (isDeleted) this.owners.delete(id);
  }

  /** Records that a leader has claimed these replicas for its nameservice. `ids` are in zigzag encoding. */
  own(nameservice: number, ids: Uint8Array): void {
    for (const reader = new ByteReader(ids); reader.remaining > 0;) {
      const id = reader.zigzagId() as BlockId;
      const owner = this.of(id);
      if (owner === nameservice) continue;
      if (owner === undefined && this.exists(id)) this.owners.set(id, nameservice);
      // The leader may have missed changes since the report, or its response is outdated. A recheck resolves this.
      else this.take(nameservice, id);
    }
  }

  /** Clears the owner of replicas that a leader has disowned, and reports them to the other nameservices. */
  disown(nameservice: number, ids: Uint8Array): void {
    for (const reader = new ByteReader(ids); reader.remaining > 0;) {
      const id = reader.zigzagId() as BlockId;
      if (this.owners.get(id) !== nameservice) continue;
      this.owners.delete(id);
      this.recheck(id, (other) => other !== nameservice);
    }
  }

  /**
   * Handles a namenode's notice that its nameservice has taken over a block. The namenode may be a lagging follower, so
   * the leader must still claim the replica. All namenodes of the nameservice get a report even after that claim, because
   * one that received a full report before it had imported the block has ignored the replica.
   */
  take(nameservice: number, id: BlockId): void {
    if (this.owners.get(id) !== nameservice) this.owners.delete(id);
    this.recheck(id, (other) => other === nameservice);
  }

  /**
   * Handles a namenode's notice that its nameservice has released a block. Unless another nameservice has claimed the
   * replica, it is reported to all, because the new owner may not know it.
   */
  release(nameservice: number, id: BlockId): void {
    if ((this.of(id) ?? nameservice) !== nameservice) return;
    this.owners.delete(id);
    this.recheck(id, () => true);
  }

  /**
   * Schedules another report of all unowned replicas to all nameservices, once no initial full report is outstanding.
   */
  repeatUnowned(): void {
    this.isRepeatDue = true;
  }

  /** True, once, when the caller must look for the replicas without an owner and `recheck` them. */
  takeRepeat(): boolean {
    if (!this.isRepeatDue || [...this.recipients].some(({ awaitsFirstReport }) => awaitsFirstReport)) return false;
    this.isRepeatDue = false;
    return true;
  }

  /** Reports the present state of a replica to the namenodes of some nameservices. */
  recheck(id: BlockId, isMeant: (nameservice: number) => boolean): void {
    for (const recipient of this.recipients) {
      if (recipient.nameservice !== undefined && isMeant(recipient.nameservice)) recipient.recheck(id);
    }
  }
}
