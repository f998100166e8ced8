import type { BlockId } from '@rfs/base/ids';
import type { Datanode } from '../datanodes/datanode.js';

/** An event in the history of a replica, for operators. */
export interface ReplicaIncident {
  /**
   * DIED: the datanode with the last good replica of the block died. VOLUME_FAILED: one of its volumes failed. GONE:
   * the datanode deleted the replica, or no longer has it. REPORTED_CORRUPT: a reader or datanode found corrupt data in
   * the replica. ODD: the replica's length or stamp differs from that of the block.
   */
  readonly kind: 'DIED' | 'VOLUME_FAILED' | 'GONE' | 'REPORTED_CORRUPT' | 'ODD';
  /** "ip:port" of the datanode that had the replica. */
  readonly datanode: string;
  /** Monotonic ms. */
  readonly atMs: number;
  /** The time of the datanode's last heartbeat, in monotonic ms. */
  readonly lastHeartbeatMs: number;
  /** The reporter of the incident; empty if unknown or if the incident was not reported. */
  readonly by: string;
}

/** The maximum number of blocks with recorded incidents, and of incidents per block. The oldest are dropped first. */
const BLOCKS = 10_000;
const INCIDENTS = 8;
const NONE: readonly ReplicaIncident[] = [];

/**
 * The incident history of unhealthy blocks, for diagnosis by operators. The history is bounded, and covers only what
 * this namenode has observed since startup. No decision depends on it.
 */
export class ReplicaIncidentHistory {
  private readonly blocks = new Map<BlockId, ReplicaIncident[]>();

  /** The incidents of a block, oldest first. */
  of(block: BlockId): readonly ReplicaIncident[] {
    return this.blocks.get(block) ?? NONE;
  }

  record(block: BlockId, kind: ReplicaIncident['kind'], datanode: Datanode, atMs: number, by = ''): void {
    const incidents = this.blocks.get(block) ?? [];
    const name = datanode.name;
    // Readers report a bad replica each time that they read it.
    if (incidents.some((before) => before.kind === kind && before.datanode === name)) return;
    this.blocks.delete(block);
    this.blocks.set(block, incidents);
    incidents.push({ kind, datanode: name, atMs, lastHeartbeatMs: datanode.lastUpdateMs, by });
    if (incidents.length > INCIDENTS) incidents.shift();
    if (this.blocks.size <= BLOCKS) return;
    for (const [oldest] of this.blocks) {
      this.blocks.delete(oldest);
      return;
    }
  }

  /** Discards the history of a block that was removed or is fully replicated again. */
  forget(block: BlockId): void {
    if (this.blocks.size > 0) this.blocks.delete(block);
  }
}
