import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import type { Datanode } from '../datanodes/datanode.js';
import { InvalidateBlocks } from '../datanodes/invalidate-blocks.js';
import type { IssuedStamps } from '../map/issued-stamps.js';
import type { NamenodeStatus } from '../namenode-status.js';

/**
 * The maximum number of queued candidates (70 MB off-heap). Later full reports nominate the remaining replicas again.
 */
const MAX_CANDIDATES = 4_000_000;

/** A replica whose block is unknown to this nameservice, but may belong to another one. */
export interface OrphanReplicaCandidate {
  readonly datanode: Datanode;
  readonly id: BlockId;
  readonly stamp: GenerationStamp;
}

interface Deps {
  readonly status: NamenodeStatus;
  readonly stamps: IssuedStamps;
}

/**
 * The possibly orphaned replicas whose owner a federated leader looks up in the other nameservices. Only the
 * nameservice that issued a replica's generation stamp nominates the replica, because only that nameservice knows that
 * the block will not be added later. The root group acts for removed nameservices.
 */
export class OrphanReplicaCandidates {
  private readonly deps: Deps;
  private readonly queues = new Map<Datanode, InvalidateBlocks>();
  private count = 0;

  constructor(deps: Deps) {
    this.deps = deps;
  }

  /** Queues a reported replica whose block is not in the map and will not be added by the log. */
  nominate(datanode: Datanode, id: BlockId, stamp: GenerationStamp): void {
    const isResponsible = this.deps.stamps.isOwn(stamp) || this.deps.status.federation?.inherits(stamp);
    if (this.count >= MAX_CANDIDATES || !isResponsible) return;
    const queue = this.queues.get(datanode) ?? new InvalidateBlocks();
    this.queues.set(datanode, queue);
    queue.push(id, stamp);
    this.count++;
  }

  /** Removes and returns up to `limit` replicas. */
  take(limit: number): OrphanReplicaCandidate[] {
    const taken: OrphanReplicaCandidate[] = [];
    for (const [datanode, queue] of this.queues) {
      while (taken.length < limit && queue.shift()) taken.push({ datanode, id: queue.id, stamp: queue.stamp });
      if (queue.size > 0) break;
      this.queues.delete(datanode);
    }
    this.count -= taken.length;
    return taken;
  }

  /** Discards all candidates, because this node is no longer the leader. */
  clear(): void {
    this.queues.clear();
    this.count = 0;
  }
}
