import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import type { Datanode } from '../datanodes/datanode.js';
import { InvalidateBlocks } from '../datanodes/invalidate-blocks.js';
import type { FederationFacts } from './federation-facts.js';

/** The most replicas that wait: 70 MB outside the heap. Later full reports nominate the others again. */
const MAX_CANDIDATES = 4_000_000;

/** A replica whose block this nameservice does not have. Another one may. */
export interface OrphanCandidate {
  readonly datanode: Datanode;
  readonly id: BlockId;
  readonly stamp: GenerationStamp;
}

interface Owner {
  readonly federation: Pick<FederationFacts, 'inherits'> | undefined;
  isOwnStamp(stamp: number): boolean;
}

/**
 * The replicas that a leader in a federation asks the other nameservices about. Each replica is nominated by the one that
 * has given out its stamp, because only that one knows that the block is not still to come. The root group stands in for removed ones.
 */
export class Orphans {
  private readonly owner: Owner;
  private readonly queues = new Map<Datanode, InvalidateBlocks>();
  private count = 0;

  constructor(owner: Owner) {
    this.owner = owner;
  }

  /** The datanode has reported a replica of a block that is not in the map, and that the log will not add. */
  nominate(datanode: Datanode, id: BlockId, stamp: GenerationStamp): void {
    const isResponsible = this.owner.isOwnStamp(stamp) || this.owner.federation?.inherits(stamp);
    if (this.count >= MAX_CANDIDATES || !isResponsible) return;
    const queue = this.queues.get(datanode) ?? new InvalidateBlocks();
    this.queues.set(datanode, queue);
    queue.push(id, stamp);
    this.count++;
  }

  /** Removes and returns up to `limit` replicas. */
  take(limit: number): OrphanCandidate[] {
    const taken: OrphanCandidate[] = [];
    for (const [datanode, queue] of this.queues) {
      while (taken.length < limit && queue.shift()) taken.push({ datanode, id: queue.id, stamp: queue.stamp });
      if (queue.size > 0) break;
      this.queues.delete(datanode);
    }
    this.count -= taken.length;
    return taken;
  }

  /** This node no longer leads. */
  clear(): void {
    this.queues.clear();
    this.count = 0;
  }
}
