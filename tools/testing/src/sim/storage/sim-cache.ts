import { BlockIdCommandProto_Action as Action, type BlockIdCommandProto } from '@rfs/protocol/messages';
import type { SimDatanode } from '../world/types.js';

/** The replicas that a datanode has locked in memory. There is room for all. */
export class SimReplicaCache {
  /** The stamps of the replicas, by block. */
  private readonly stamps = new Map<number, number>();
  private readonly datanode: SimDatanode;

  constructor(datanode: SimDatanode) {
    this.datanode = datanode;
  }

  /** What is cached. A replica that has changed or is gone is not. */
  get blocks(): number[] {
    for (const [id, stamp] of this.stamps) if (!this.datanode.holds(id, stamp)) this.stamps.delete(id);
    return [...this.stamps.keys()];
  }

  obey({ action, blockIds }: BlockIdCommandProto): void {
    for (const id of blockIds) {
      const replica = this.datanode.replicas.get(id);
      if (action === Action.CACHE && replica !== undefined) this.stamps.set(id, replica.stamp);
      else this.stamps.delete(id);
    }
  }

  clear(): void {
    this.stamps.clear();
  }
}
