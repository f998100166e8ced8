import { FairWorkQueue } from '@rfs/base/collections';
import type { BlockId } from '@rfs/base/ids';
import { owningBlockId } from '@rfs/protocol/erasure-coding';
import type { Datanode } from '../datanodes/datanode.js';
import { type BlockMap, internalBlockIndexOf, UNUSABLE_REPLICA_MASK } from '../map/block-map.js';
import type { BlockRef } from '../types.js';

/** For each datanode: the verifications that one heartbeat response requests, and those that wait. */
const LIMITS = { maxRunning: 8, maxWaiting: 128 };

interface Verifications {
  readonly queue: FairWorkQueue;
  /** The replicas that wait, or are in the next heartbeat response. */
  readonly ids: Set<BlockId>;
  /** Each makes room in the queue, once its request has been sent. */
  readonly unsent: (() => void)[];
}

/**
 * Has rfs datanodes verify the replicas that readers report as corrupt. Anybody who may read a file can send such a report,
 * so the replica counts as good until its datanode reports it too. A dropped report is repeated by the next reader.
 */
export class ReaderCorruptionReports {
  private readonly map: BlockMap;
  private readonly byDatanode = new WeakMap<Datanode, Verifications>();

  constructor(map: BlockMap) {
    this.map = map;
  }

  /** Queues the verification of a replica that counts as good. Other reports are ignored. */
  add(datanode: Datanode, block: BlockRef, user: string): void {
    if (!this.isGood(datanode, block)) return;
    const verifications = this.byDatanode.get(datanode) ?? {
      queue: new FairWorkQueue(LIMITS),
      ids: new Set(),
      unsent: [],
    };
    this.byDatanode.set(datanode, verifications);
    const { queue, ids, unsent } = verifications;
    const { id } = block;
    if (ids.has(id)) return;
    ids.add(id);
    queue.submit(user, {
      isWanted: () => this.isGood(datanode, block),
      drop: () => ids.delete(id),
      start: (finished) => {
        datanode.verifies.push(id);
        unsent.push(() => {
          ids.delete(id);
          finished();
        });
      },
    });
  }

  /** Called when a heartbeat response has taken the datanode's requests. Queues those for the next one. */
  sent(datanode: Datanode): void {
    for (const finish of this.byDatanode.get(datanode)?.unsent.splice(0) ?? []) finish();
  }

  private isGood(datanode: Datanode, { id, stamp }: BlockRef): boolean {
    const { map } = this;
    const slot = map.slotOf(owningBlockId(id));
    if (slot < 0 || map.stampOf(slot) !== stamp) return false;
    return datanode.storages.some((storage) => {
      const ref = map.find(slot, storage.index, internalBlockIndexOf(id));
      return ref >= 0 && (map.flagsAt(slot, ref) & UNUSABLE_REPLICA_MASK) === 0;
    });
  }
}
