import type { Clock, Random } from '@rfs/base/env';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import type { Logger } from '@rfs/base/log';
import {
  isFileError,
  type ReplicaStore,
  replicasOf,
  SUBDIR_COUNT,
  subdirOf,
  subdirPath,
  type Volume,
} from '../store/index.js';
import { ScanPacer } from './pacer.js';
import { checkThere, type Reconciler } from './reconcile.js';

/** The pause between two shards of the replica map, so that other work can run. */
const YIELD_MS = 1;

export interface DirectoryScannerOptions {
  readonly store: ReplicaStore;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly intervalMs: number;
  readonly reconciler: Reconciler;
}

/**
 * Compares the files on the volumes with the replicas in memory (DirectoryScanner). It checks one volume after another,
 * one directory at a time and file by file, since this is not urgent. The first run starts after a random fraction of
 * the interval, so that the datanodes of a cluster do not all begin at the same time.
 */
export class DirectoryScanner {
  private readonly options: DirectoryScannerOptions;
  private readonly pacer: ScanPacer;
  private running: Promise<void> | null = null;

  constructor(options: DirectoryScannerOptions) {
    this.options = options;
    this.pacer = new ScanPacer(options.clock);
  }

  start(): void {
    this.running ??= this.run();
  }

  async stop(): Promise<void> {
    this.pacer.stop();
    await this.running;
  }

  private async run(): Promise<void> {
    const { random, intervalMs } = this.options;
    await this.pacer.sleep(Math.floor((random.uint32() / 2 ** 32) * intervalMs));
    while (!this.pacer.stopped) {
      for (const volume of this.options.store.volumes) {
        if (volume.failure === null && !this.pacer.stopped) await this.scan(volume);
      }
      await this.pacer.sleep(intervalMs);
    }
  }

  private async scan(volume: Volume): Promise<void> {
    const { store, log } = this.options;
    try {
      await checkThere(store, volume);
      const known = await this.replicasIn(volume);
      for (let subdir = 0; subdir < SUBDIR_COUNT; subdir++) {
        if (volume.failure !== null || this.pacer.stopped) return;
        await this.scanDirectory(volume, subdir, known[subdir]!).catch((error) => this.skip(volume, error));
      }
    } catch (error) {
      log.warn('the directory scan of a volume failed', { directory: volume.directory, error });
      store.diskError(volume, error as Error);
    }
  }

  /** The finalized replicas of the volume, by directory. */
  private async replicasIn(volume: Volume): Promise<BlockId[][]> {
    const { store } = this.options;
    const known: BlockId[][] = Array.from({ length: SUBDIR_COUNT }, () => []);
    for (let shard = 0; shard < store.finalizedShardCount && !this.pacer.stopped; shard++) {
      store.walkFinalized(shard, (replica) => {
        if (replica.volume === volume.index) known[subdirOf(replica.blockId)]!.push(replica.blockId);
      });
      await this.pacer.sleep(YIELD_MS);
    }
    return known;
  }

  private async scanDirectory(volume: Volume, subdir: number, known: readonly BlockId[]): Promise<void> {
    const { store, reconciler, log } = this.options;
    const directory = `${volume.directories.finalized}/${subdirPath(subdir)}`;
    const { blocks, stamps } = replicasOf(await store.backgroundFiles.list(directory));
    const onDisk = new Set(blocks);
    for (const blockId of onDisk) {
      if (this.pacer.stopped) return;
      if (subdirOf(blockId) !== subdir) log.warn('a replica is in the wrong directory', { directory, blockId });
      else await this.compare(volume, blockId, stamps.get(blockId) ?? null).catch((error) => this.skip(volume, error));
    }
    const withoutData = new Set(known);
    for (const blockId of stamps.keys()) if (subdirOf(blockId) === subdir) withoutData.add(blockId);
    for (const blockId of withoutData) {
      if (onDisk.has(blockId)) continue;
      if (this.pacer.stopped) return;
      await reconciler.check(volume, blockId, stamps.get(blockId) ?? null).catch((error) => this.skip(volume, error));
    }
  }

  private async compare(volume: Volume, blockId: BlockId, stamp: GenerationStamp | null): Promise<void> {
    if (await this.differs(volume, blockId)) await this.options.reconciler.check(volume, blockId, stamp);
  }

  /**
   * Logs an error that may affect only one file or directory, so that the scan continues. Rethrows all other errors.
   */
  private skip(volume: Volume, error: Error): void {
    if (!isFileError(error)) throw error;
    this.options.log.warn('the directory scanner could not check a file', { directory: volume.directory, error });
    this.options.store.diskError(volume, error);
  }

  /** Whether a listed block file differs from the replica in memory. */
  private async differs(volume: Volume, blockId: BlockId): Promise<boolean> {
    const { store } = this.options;
    const view = store.view(blockId);
    if (view === null || view.volume !== volume) return true;
    if (view.state !== 'FINALIZED') return false;
    const { data, meta } = store.pathsAt(volume, blockId, view.generationStamp);
    const sizeBytes = volume.savings.fileOf(blockId)?.sizeBytes ?? view.lengthBytes;
    if ((await store.backgroundFiles.sizeBytes(data)) !== sizeBytes) return true;
    return (await store.backgroundFiles.sizeBytes(meta)) === null;
  }
}
