import { AssertionFailure, assert } from '@rfs/base/assert';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import type { DataFileInfo } from './compress-dedup/data-file.js';
import { type ReplicaPaths, subdirOf } from './disk/layout.js';
import { replicaDiskUsage } from './disk/space.js';
import type { ReplicaMap } from './replica-map.js';
import type { ReplicaView } from './replica-view.js';
import type { UnfinalizedReplicas } from './unfinalized.js';
import { UnfinalizedReplica } from './unfinalized-replica.js';
import type { Volume } from './volumes/volume.js';

/** The replicas that a store has in memory. The store shows them to nobody but the holder of a lock. */
interface ReplicaTables {
  readonly finalized: ReplicaMap;
  readonly open: UnfinalizedReplicas;
}

/** What a lock needs of its store. */
interface LockingStore {
  readonly volumes: readonly Volume[];
  view(blockId: BlockId): ReplicaView | null;
  revokeFiles(blockId: BlockId): void;
  removeFiles(paths: ReplicaPaths): Promise<void>;
}

/**
 * The proof that the lock of a block is held, and the only means to change its replica in memory. A function that changes
 * the files of a replica takes it in place of the store. `ReplicaStore.serialized` lends it to one action. Using it after
 * that action, or for another block, fails an assertion.
 *
 * The lock does not stop the replica's writer, and the replica can still disappear with its volume.
 */
export class LockedBlockOf<Store extends LockingStore> {
  readonly store: Store;
  readonly blockId: BlockId;
  private readonly tables: ReplicaTables;
  private isHeld = true;

  constructor(store: Store, tables: ReplicaTables, blockId: BlockId) {
    this.store = store;
    this.tables = tables;
    this.blockId = blockId;
  }

  /** Called by the store when the action has ended. */
  expire(): void {
    this.isHeld = false;
  }

  /** Asserts that this is the lock of the replica's block, and that it is still held. */
  assertCovers({ blockId }: { readonly blockId: BlockId }): void {
    if (!this.isHeld || blockId !== this.blockId)
      throw new AssertionFailure(`block ${blockId} is changed without its lock`);
  }

  /** Reserves space on a volume for a new replica with up to `expectedBytes`. The replica has no files yet. */
  allocate(
    volume: Volume,
    stamp: GenerationStamp,
    state: 'RBW' | 'TEMPORARY',
    expectedBytes: number,
  ): UnfinalizedReplica {
    const replica = new UnfinalizedReplica(this.blockId, stamp, volume, state);
    this.assertCovers(replica);
    volume.plainBytes += replicaDiskUsage(0);
    replica.reserve(expectedBytes);
    this.tables.open.add(replica);
    return replica;
  }

  /**
   * Adds a finalized replica whose files are in place. The block must have none in memory.
   * @param file may be left out if it is plain and has one link
   */
  adopt(volume: Volume, stamp: GenerationStamp, lengthBytes: number, file?: DataFileInfo): void {
    this.assertCovers(this);
    this.addFinalized(volume, stamp, lengthBytes);
    if (file !== undefined) volume.savings.set(this.blockId, file);
    volume.plainBytes += replicaDiskUsage(lengthBytes);
  }

  /** Records a new generation stamp for a finalized replica whose meta file already has the new name. */
  restamp(view: ReplicaView, stamp: GenerationStamp): void {
    this.assertCovers(view);
    this.tables.finalized.set(view.blockId, stamp, view.lengthBytes, view.volume.index);
    this.store.revokeFiles(view.blockId);
  }

  /** Records the real length of a finalized replica whose file has another length. */
  correctLength(view: ReplicaView, lengthBytes: number): void {
    this.assertCovers(view);
    view.volume.plainBytes += replicaDiskUsage(lengthBytes) - replicaDiskUsage(view.lengthBytes);
    this.tables.finalized.set(view.blockId, view.generationStamp, lengthBytes, view.volume.index);
    this.store.revokeFiles(view.blockId);
  }

  /** Registers an open replica: one that is no longer finalized, is no longer a copy, or is being recovered. */
  keepOpen(replica: UnfinalizedReplica): void {
    this.assertCovers(replica);
    assert(replica.state !== 'FINALIZED', 'a finalized replica is registered as open');
    dropFinalized(this.store, this.tables, replica.blockId);
    this.tables.open.add(replica);
  }

  /** Registers an open replica as finalized. Its files are already in place. */
  keepFinalized(replica: UnfinalizedReplica): void {
    this.assertCovers(replica);
    replica.finalize();
    this.tables.open.drop(replica);
    this.addFinalized(replica.volume, replica.generationStamp, replica.onDiskBytes);
  }

  /** Removes a copy or a replica without acknowledged bytes from memory, and its files from disk. */
  async discard(replica: UnfinalizedReplica): Promise<void> {
    this.assertCovers(replica);
    assert(replica.owner === null, `${replica} is discarded while it is written`);
    const isWorthless = replica.state === 'TEMPORARY' || (replica.state !== 'RUR' && replica.ackedBytes === 0);
    assert(isWorthless, `${replica} is discarded, but a client or a recovery may rely on it`);
    replica.leave();
    const paths = await replica.paths();
    this.tables.open.drop(replica);
    replica.volume.plainBytes -= replicaDiskUsage(replica.onDiskBytes);
    await this.store.removeFiles(paths);
  }

  /** Removes a replica from memory, which precedes each deletion of its files. It must have no writer. */
  forget(view: ReplicaView): void {
    this.assertCovers(view);
    const open = this.tables.open.get(view.blockId);
    // A replica may have disappeared with its volume since it was looked up, but no other can have replaced it.
    const now = this.store.view(view.blockId) ?? view;
    const isSame = now.generationStamp === view.generationStamp && now.volume === view.volume;
    if (!isSame || (open !== undefined && open.owner !== null))
      throw new AssertionFailure(`the replica of block ${view.blockId} is removed, but has changed or is written`);
    if (open !== undefined) {
      open.leave();
      this.tables.open.drop(open);
    }
    dropFinalized(this.store, this.tables, view.blockId);
    view.volume.plainBytes -= replicaDiskUsage(view.onDiskBytes);
    view.volume.savings.delete(view.blockId);
  }

  private addFinalized(volume: Volume, stamp: GenerationStamp, lengthBytes: number): void {
    const { blockId } = this;
    if (this.store.view(blockId) !== null)
      throw new AssertionFailure(`block ${blockId} gets a second replica on this datanode`);
    this.tables.finalized.set(blockId, stamp, lengthBytes, volume.index);
    volume.catalog.countLive(subdirOf(blockId), 1);
  }
}

/** Removes the finalized replica of a block from the tables, if there is one. */
export function dropFinalized(store: LockingStore, { finalized }: ReplicaTables, blockId: BlockId): void {
  const found = finalized.find(blockId);
  if (found === null) return;
  store.volumes[found.volume]!.catalog.countLive(subdirOf(blockId), -1);
  finalized.delete(blockId);
  store.revokeFiles(blockId);
}
