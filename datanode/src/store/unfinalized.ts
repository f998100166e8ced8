import { assert } from '@rfs/base/assert';
import type { BlockId } from '@rfs/base/ids';
import type { UnfinalizedReplica } from './unfinalized-replica.js';
import type { Volume } from './volumes/volume.js';

/**
 * The replicas that are not finalized, at most one for each block, and separately the copies that are being received.
 * The existing replica of a block stays until its copy is complete.
 */
export class UnfinalizedReplicas {
  private readonly open = new Map<BlockId, UnfinalizedReplica>();
  private readonly copies = new Map<BlockId, UnfinalizedReplica>();

  get(blockId: BlockId): UnfinalizedReplica | undefined {
    return this.open.get(blockId);
  }

  copyOf(blockId: BlockId): UnfinalizedReplica | undefined {
    return this.copies.get(blockId);
  }

  /** All open replicas, without copies. */
  values(): IterableIterator<UnfinalizedReplica> {
    return this.open.values();
  }

  /** False if `replica` was replaced or removed. */
  has(replica: UnfinalizedReplica): boolean {
    return this.open.get(replica.blockId) === replica || this.copies.get(replica.blockId) === replica;
  }

  /** Adds a replica. If it was a copy before, it moves to the other map. */
  add(replica: UnfinalizedReplica): void {
    this.drop(replica);
    (replica.state === 'TEMPORARY' ? this.copies : this.open).set(replica.blockId, replica);
  }

  drop(replica: UnfinalizedReplica): void {
    for (const replicas of [this.open, this.copies]) {
      if (replicas.get(replica.blockId) === replica) replicas.delete(replica.blockId);
    }
  }

  /** Removes all replicas of a volume that has failed. */
  leave(volume: Volume): void {
    for (const replicas of [this.open, this.copies]) {
      for (const replica of replicas.values()) if (replica.volume === volume) replicas.delete(replica.blockId);
    }
  }

  isWritten(blockId: BlockId, copyToo: boolean): boolean {
    return isOwned(this.open.get(blockId)) || (copyToo && isOwned(this.copies.get(blockId)));
  }

  async stopWriters(blockId: BlockId, copyToo: boolean): Promise<void> {
    await stopWriting(this.open.get(blockId));
    if (copyToo) await stopWriting(this.copies.get(blockId));
  }

  /** @param volume if given, only the writers on this volume are stopped */
  async stopAll(volume?: Volume): Promise<void> {
    const all = [...this.open.values(), ...this.copies.values()];
    await Promise.all(all.filter((replica) => volume === undefined || replica.volume === volume).map(stopWriting));
  }
}

function isOwned(replica: UnfinalizedReplica | undefined): boolean {
  return replica !== undefined && replica.owner !== null;
}

async function stopWriting(replica: UnfinalizedReplica | undefined): Promise<void> {
  if (replica === undefined || replica.owner === null) return;
  const { owner } = replica;
  await owner.stop();
  // Otherwise the callers would retry forever.
  assert(replica.owner !== owner, `the writer of ${replica} has stopped without ending its write`);
}
