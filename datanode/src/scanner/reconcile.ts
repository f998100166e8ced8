import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { idToText } from '@rfs/base/ids';
import type { Logger } from '@rfs/base/log';
import {
  type Block,
  type DataFileInfo,
  deleteReplica,
  halfMovedReplicaPaths,
  inspectDataFile,
  type LockedBlock,
  type ReplicaStore,
  type ReplicaView,
  reportFinalizedReplica,
  trashDuplicateReplica,
  type Volume,
} from '../store/index.js';
import type { ScanCounters } from './counters.js';

export interface ReplicaReconcilerOptions {
  readonly store: ReplicaStore;
  readonly log: Logger;
  readonly counters: ScanCounters;
  readonly reportBad: (block: Block, volume: Volume) => void;
  /** Called for a replica that was found and whose content was never checked. */
  readonly suspect: (block: Block, volume: Volume) => void;
}

/**
 * Resolves a difference between memory and disk (FsDatasetImpl.checkAndUpdate). It checks the disk again while no other
 * operation on the block runs. So a replica that is being moved, written or deleted does not count as a difference. One
 * rule differs from HDFS: a replica without checksums keeps its generation stamp and is reported as bad at once. HDFS
 * gives it stamp 0 and waits for the next full report.
 */
export class ReplicaReconciler {
  private readonly options: ReplicaReconcilerOptions;

  constructor(options: ReplicaReconcilerOptions) {
    this.options = options;
  }

  /**
   * Checks one replica. Throws the errors of the disk and of {@link requireVolumePresent}.
   * @param stamp the generation stamp in the name of the newest meta file on this volume; null if there is none
   */
  async check(volume: Volume, blockId: BlockId, stamp: GenerationStamp | null): Promise<void> {
    const { store, counters } = this.options;
    // The lock is held until the deletion. Otherwise it could hit the same replica, found meanwhile on another volume.
    await store.serialized(blockId, async (locked) => {
      const gone = await this.settle(locked, volume, stamp);
      if (gone === null) return;
      this.warn('a replica is no longer on disk', volume, blockId);
      // If the data file has come back meanwhile, it goes to the trash.
      await deleteReplica(locked, gone, true);
      counters.missing++;
    });
  }

  /**
   * Returns the replica that must be removed from memory. Returns null when there is no difference or when it was
   * resolved.
   */
  private async settle(
    locked: LockedBlock,
    volume: Volume,
    stamp: GenerationStamp | null,
  ): Promise<ReplicaView | null> {
    const { store, blockId } = locked;
    if (volume.failure !== null || store.openReplica(blockId) !== undefined) return null;
    const view = store.view(blockId);
    const paths = store.pathsAt(volume, blockId, stamp ?? view?.generationStamp ?? (0 as GenerationStamp));
    const file = await inspectDataFile(store.files, paths);
    if (file === null) {
      // The checksums of a replica that is in memory go to the trash when that replica is deleted.
      if (stamp !== null && (view?.volume !== volume || view.generationStamp !== stamp))
        await this.trashChecksums(locked, volume, stamp);
      if (view?.volume !== volume) return null;
      await requireVolumePresent(store, volume);
      return view;
    }
    if (view === null) await this.adopt(locked, volume, stamp, file);
    else if (view.volume === volume) await this.compare(locked, view, stamp, file);
    else await this.chooseOne(locked, view, volume, stamp, file);
    return null;
  }

  private async adopt(
    locked: LockedBlock,
    volume: Volume,
    stamp: GenerationStamp | null,
    file: DataFileInfo,
  ): Promise<void> {
    const { store, counters, suspect } = this.options;
    const { blockId } = locked;
    this.warn('a replica on disk was not known', volume, blockId);
    counters.found++;
    // A replica without a meta file gets HDFS's oldest generation stamp, which no namenode accepts as valid.
    locked.adopt(volume, stamp ?? (0 as GenerationStamp), file.lengthBytes, file);
    const view = store.view(blockId)!;
    await reportFinalizedReplica(locked, view, null, '');
    suspect(blockOf(store, view), volume);
  }

  private async compare(
    locked: LockedBlock,
    view: ReplicaView,
    stamp: GenerationStamp | null,
    file: DataFileInfo,
  ): Promise<void> {
    const { store, counters, reportBad, suspect } = this.options;
    const { blockId, volume } = view;
    const { lengthBytes } = file;
    volume.savings.set(blockId, file);
    const meta = store.pathsAt(volume, blockId, view.generationStamp).meta;
    const hasSums = (await store.files.sizeBytes(meta)) !== null;
    if (!hasSums && stamp !== null && stamp !== view.generationStamp) {
      this.warn('the checksums of a replica have another generation stamp', volume, blockId, { stamp });
      counters.mismatched++;
      locked.restamp(view, stamp);
      if (lengthBytes !== view.lengthBytes) locked.correctLength(store.view(blockId)!, lengthBytes);
      const now = store.view(blockId)!;
      await reportFinalizedReplica(locked, now, null, '');
      suspect(blockOf(store, now), volume);
      return;
    }
    if (hasSums && lengthBytes === view.lengthBytes) return;
    this.warn('a replica has no checksums, or an unexpected length', volume, blockId, {
      hasSums,
      lengthBytes,
      expectedBytes: view.lengthBytes,
    });
    counters.mismatched++;
    reportBad(blockOf(store, view), volume);
    if (lengthBytes !== view.lengthBytes) locked.correctLength(view, lengthBytes);
  }

  /**
   * Two volumes have the block. Keeps the newer replica; with the same generation stamp, the longer one; otherwise the
   * one in memory.
   */
  private async chooseOne(
    locked: LockedBlock,
    view: ReplicaView,
    volume: Volume,
    stamp: GenerationStamp | null,
    file: DataFileInfo,
  ): Promise<void> {
    const { store } = this.options;
    const { blockId } = view;
    const found = { blockId, generationStamp: stamp ?? (0 as GenerationStamp), volume, isFinalized: true };
    const inMemory = { ...view, isFinalized: true };
    const known = await store.files.sizeBytes(store.pathsAt(view.volume, blockId, view.generationStamp).data);
    const better =
      stamp !== null && (known === null || (stamp - view.generationStamp || file.lengthBytes - view.lengthBytes) > 0);
    this.warn('two volumes have a replica of the same block', volume, blockId, {
      other: view.volume.directory,
      better,
    });
    if (!better) {
      await trashDuplicateReplica(locked, found, inMemory);
      return;
    }
    locked.forget(view);
    await trashDuplicateReplica(locked, inMemory, found);
    store.events.deleted(blockId, view.generationStamp, view.volume);
    await this.adopt(locked, volume, stamp, file);
  }

  private async trashChecksums(
    { store, blockId }: LockedBlock,
    volume: Volume,
    generationStamp: GenerationStamp,
  ): Promise<void> {
    const { counters } = this.options;
    const halfMoved = halfMovedReplicaPaths(volume, blockId, generationStamp);
    // A data file in `rbw` that the startup scan had to skip needs these checksums at the next start.
    const [data, meta] = [await store.files.sizeBytes(halfMoved.data), await store.files.sizeBytes(halfMoved.meta)];
    if (data !== null || meta === null) return;
    const paths = store.pathsAt(volume, blockId, generationStamp);
    await volume.trash.put({ blockId, generationStamp, isFinalized: true }, paths, store.clock.monotonicMs());
    counters.removed++;
  }

  private warn(message: string, volume: Volume, blockId: BlockId, facts: Readonly<Record<string, unknown>> = {}): void {
    this.options.log.warn(message, { block: `blk_${idToText(blockId)}`, directory: volume.directory, ...facts });
  }
}

/**
 * Throws ENODEV if the volume's directory was unmounted or deleted. In that case the state of its replicas is unknown.
 */
export async function requireVolumePresent(store: ReplicaStore, volume: Volume): Promise<void> {
  const version = `${volume.directories.current}/VERSION`;
  if ((await store.files.sizeBytes(version)) !== null) return;
  throw Object.assign(new Error(`${version} is gone`), { code: 'ENODEV' });
}

function blockOf(store: ReplicaStore, view: ReplicaView): Block {
  const { blockId, generationStamp, lengthBytes } = view;
  return { poolId: store.poolId, blockId, generationStamp, lengthBytes };
}
