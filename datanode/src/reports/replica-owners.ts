import { ByteReader } from '@rfs/base/bytes';
import { IdMap } from '@rfs/base/collections';
import { type BlockId, issuerOf } from '@rfs/base/ids';
import type { RfsReportScopeProto } from '@rfs/protocol/messages';

/** A nameservice loses its replicas when no leader of it has answered so many heartbeats. */
const SILENT_HEARTBEATS = 10;

/** One namenode, as the owners see it. */
export interface Recipient {
  /** The number of its nameservice; undefined while it gets all replicas. */
  readonly nameservice: number | undefined;
  /** True while it answers, and has not had a full report since the datanode registered. */
  readonly awaitsFirstReport: boolean;
  /** Reports the present state of a replica to it, or that there is none. */
  recheck(id: BlockId): void;
  /** There are too many rechecks, so it gets a full report. */
  overflow(): void;
}

/**
 * Which nameservice of a federation owns each replica, as far as this datanode knows. A replica without a known owner is
 * reported to all, so forgetting an owner is always safe. Nothing is stored: after a start, no owner is known. With one
 * nameservice there are no entries.
 */
export class ReplicaOwners {
  readonly recipients = new Set<Recipient>();
  /** The changes of replicas that were reported to several nameservices. */
  broadcastCount = 0;
  private readonly owners = new IdMap();
  /** By nameservice, when its leader has last answered, in monotonic ms. Silent ones are not in it. */
  private readonly leaders = new Map<number, number>();
  private readonly exists: (id: BlockId) => boolean;
  private floorStamp = 0;
  private heardMs = 0;
  private isRepeatDue = false;

  /** @param exists is true while the datanode has a replica of the block */
  constructor(exists: (id: BlockId) => boolean) {
    this.exists = exists;
  }

  /** The number of the owner; undefined if it is not known. */
  of(id: BlockId): number | undefined {
    const owner = this.owners.get(id);
    return this.leaders.has(owner) ? owner : undefined;
  }

  /** A namenode has answered a heartbeat. */
  heard(scope: RfsReportScopeProto, isLeader: boolean, nowMs: number, heartbeatMs: number): void {
    const silentMs = SILENT_HEARTBEATS * heartbeatMs;
    // If nobody has answered for a while, it was this datanode that was cut off.
    const wasCutOff = nowMs - this.heardMs > silentMs / 2;
    this.heardMs = nowMs;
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

  /** A client writes to a replica. The nameservice that gave out the stamp owned the block a moment ago. */
  writing(id: BlockId, stamp: number): void {
    if (this.leaders.size > 0 && !this.owners.has(id)) this.owners.set(id, issuerOf(stamp, this.floorStamp));
  }

  /** A change of the replica was reported. */
  reported(id: BlockId, isDeleted: boolean): void {
    if (this.leaders.size > 1 && this.of(id) === undefined) this.broadcastCount++;
    if (isDeleted) this.owners.delete(id);
  }

  /** A leader has said that it owns these replicas. `ids` are in zigzag encoding. */
  own(nameservice: number, ids: Uint8Array): void {
    for (const reader = new ByteReader(ids); reader.remaining > 0; ) {
      const id = reader.zigzagId() as BlockId;
      const owner = this.of(id);
      if (owner === nameservice) continue;
      if (owner === undefined && this.exists(id)) this.owners.set(id, nameservice);
      // The leader may have missed changes since its report, or its answer is outdated. The next one tells.
      else this.take(nameservice, id);
    }
  }

  /** A leader has said that these replicas must not be reported to it alone. */
  disown(nameservice: number, ids: Uint8Array): void {
    for (const reader = new ByteReader(ids); reader.remaining > 0; ) {
      const id = reader.zigzagId() as BlockId;
      if (this.owners.get(id) !== nameservice) continue;
      this.owners.delete(id);
      this.recheck(id, (other) => other !== nameservice);
    }
  }

  /** A namenode has taken the block over. It may be a follower that lags, so its leader must still claim the replica. */
  take(nameservice: number, id: BlockId): void {
    if (this.owners.get(id) === nameservice) return;
    this.owners.delete(id);
    this.recheck(id, (other) => other === nameservice);
  }

  /** A namenode no longer has the block. Unless another nameservice has claimed the replica, the new owner may not know it. */
  release(nameservice: number, id: BlockId): void {
    if ((this.of(id) ?? nameservice) !== nameservice) return;
    this.owners.delete(id);
    this.recheck(id, () => true);
  }

  /** The replicas without an owner must be reported to all once more, when no first report is outstanding. */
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
