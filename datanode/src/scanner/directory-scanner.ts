import { ByteWriter } from '@rfs/base/bytes';
import { maxOf, minOf } from '@rfs/base/collections';
import { type Clock, type Random, roundOverdueMs } from '@rfs/base/env';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import type { Logger } from '@rfs/base/log';
import {
  blockFileName,
  errorMayHideIntactReplica,
  type FileSystem,
  isOutOfSpace,
  isSingleFileError,
  type ReplicaStore,
  replicasFromFileNames,
  SUBDIR_COUNT,
  subdirOf,
  subdirPath,
  type Volume,
} from '../store/index.js';
import { ScanCursor } from './cursor.js';
import { ScanPacer } from './pacer.js';
import { type ReplicaReconciler, requireVolumePresent } from './reconcile.js';
import type { ScanSettings } from './settings.js';

/** The pause before a verification starts again, for example after a disk has stalled. */
const RETRY_MS = 10_000;
/** The longest pause before a regular round continues after an error. */
const ERROR_REST_MS = 600_000;
/** A stop waits for the status of at most this many files. */
const FILES_PER_STEP = 64;
/** The generation stamp that the startup scan gives a replica without a meta file. No namenode accepts it. */
const NO_STAMP = 0 as GenerationStamp;

const SUBDIR_PATHS = Array.from({ length: SUBDIR_COUNT }, (_, subdir) => subdirPath(subdir));

export interface DirectoryScannerOptions {
  readonly store: ReplicaStore;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly settings: ScanSettings;
  readonly reconciler: ReplicaReconciler;
  /** Called when the last unverified volume has been verified. */
  readonly onVerified: () => void;
}

/**
 * Compares the files on the volumes with the replicas in memory (DirectoryScanner), one directory at a time.
 *
 * The volumes that were loaded from saved maps are verified first, all at the same time. The regular rounds check one
 * volume after another, since they are not urgent. A volume's first one starts after a random fraction of the interval, so that
 * the datanodes of a cluster do not all begin at the same time. A cursor carries the rounds across restarts.
 */
export class DirectoryScanner {
  private readonly options: DirectoryScannerOptions;
  private readonly pacer: ScanPacer;
  private readonly cursors = new Map<Volume, ScanCursor>();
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

  /** The largest `roundOverdueMs` of a volume. */
  get overdueMs(): number {
    const periodMs = this.options.settings.directoryIntervalMs;
    return maxOf([0, ...this.liveCursors().map(({ ageMs }) => roundOverdueMs({ ageMs, periodMs }))]);
  }

  private async run(): Promise<void> {
    const { store, settings } = this.options;
    const intervalMs = settings.directoryIntervalMs;
    while (store.hasUnverifiedVolumes && !this.pacer.stopped) {
      await Promise.all(store.volumes.map((volume) => this.verify(volume)));
      if (store.hasUnverifiedVolumes) await this.pacer.sleep(RETRY_MS);
      else this.options.onVerified();
    }
    while (intervalMs >= 1 && !this.pacer.stopped) {
      await Promise.all(store.volumes.map((volume) => this.loadCursor(volume)));
      for (const cursor of this.liveCursors()) if (cursor.restMs(intervalMs) === 0) await this.continueRound(cursor);
      const restsMs = this.liveCursors().map((cursor) => (cursor.atEnd ? cursor.restMs(intervalMs) : ERROR_REST_MS));
      await this.pacer.sleep(minOf([intervalMs, ...restsMs]));
    }
    await Promise.all(this.liveCursors().map((cursor) => cursor.save()));
  }

  /** The cursors of the usable volumes: first those within a round, then those that have waited longest. */
  private liveCursors(): ScanCursor[] {
    return [...this.cursors.values()]
      .filter(({ volume }) => volume.failure === null)
      .sort((a, b) => Number(a.atEnd) - Number(b.atEnd) || a.roundStartMs - b.roundStartMs);
  }

  private async loadCursor(volume: Volume): Promise<void> {
    const { random, settings } = this.options;
    if (settings.directoryIntervalMs < 1 || this.cursors.has(volume) || this.mustEnd(volume)) return;
    const cursor = new ScanCursor(this.options, volume, 'rfs-directory-scanner.cursor');
    cursor.atEnd = true;
    cursor.roundStartMs -= Math.floor((random.uint32() / 2 ** 32) * settings.directoryIntervalMs);
    this.cursors.set(volume, cursor);
    await cursor.load();
  }

  /** Begins or continues a round. Returns the first directory that it has scanned, or null if it was interrupted. */
  private async continueRound(cursor: ScanCursor): Promise<number | null> {
    if (this.mustEnd(cursor.volume)) return null;
    if (cursor.atEnd) cursor.beginRound();
    const from = SUBDIR_PATHS.indexOf(`${cursor.directory}/${cursor.subdirectory}`) + 1;
    if (!(await this.scan(cursor.volume, from, SUBDIR_COUNT, cursor))) return null;
    cursor.atEnd = true;
    await cursor.save();
    return from;
  }

  /** Each verification must see all directories. It begins with those that a due round lacks, and so advances it. */
  private async verify(volume: Volume): Promise<void> {
    const { clock, log, settings } = this.options;
    const beganMs = clock.monotonicMs();
    if (!volume.isUnverified) return;
    await this.loadCursor(volume);
    const cursor = this.cursors.get(volume);
    const end = cursor?.restMs(settings.directoryIntervalMs) === 0 ? await this.continueRound(cursor) : SUBDIR_COUNT;
    if (end === null || !(await this.scan(volume, 0, end))) return;
    volume.isUnverified = false;
    const tookMs = Math.round(clock.monotonicMs() - beganMs);
    log.info('verified the saved replica map of a volume', { directory: volume.directory, tookMs });
  }

  /** Scans the directories from `from` to before `end`, and moves `cursor` along. Returns false if it was interrupted. */
  private async scan(volume: Volume, from: number, end: number, cursor?: ScanCursor): Promise<boolean> {
    const { store, log } = this.options;
    if (this.mustEnd(volume)) return false;
    try {
      await requireVolumePresent(store, volume);
      // Only a verification has batches to measure. That would delay a round after each restart.
      for (const batch of cursor === undefined ? [...volume.trash.batches] : []) {
        if (this.mustEnd(volume)) return false;
        await volume.trash.measure(batch, this.filesFor(volume)).catch((error) => this.skip(volume, [], error));
      }
      const replicas = await this.replicasIn(volume);
      const parents = new Set(await this.filesFor(volume).list(volume.directories.finalized));
      for (let subdir = from; subdir < end && !this.mustEnd(volume); subdir++) {
        const ids = replicas[subdir]!;
        const known = Array.from({ length: ids.offset / 8 }, (_, at) => ids.view.getFloat64(8 * at) as BlockId);
        const names = subdirPath(subdir).split('/') as [string, string];
        // PERF: a young volume has few of the directories.
        if (known.length === 0 && !parents.has(names[0])) continue;
        await this.scanDirectory(volume, subdir, known).catch((error) => this.skip(volume, known, error));
        if (cursor === undefined || this.mustEnd(volume)) continue;
        [cursor.directory, cursor.subdirectory] = names;
        await cursor.saveIfDue();
      }
      return !this.mustEnd(volume);
    } catch (error) {
      log.warn('the directory scan of a volume failed', { directory: volume.directory, error });
      store.diskError(volume, error as Error);
      return false;
    }
  }

  /** A verification does not yield to clients, because a rolling restart waits for it. It makes one request at a time. */
  private filesFor({ isUnverified }: Volume): FileSystem {
    return isUnverified ? this.options.store.files : this.options.store.backgroundFiles;
  }

  private mustEnd(volume: Volume): boolean {
    return volume.failure !== null || this.pacer.stopped;
  }

  /** The ids of the volume's finalized replicas by directory, as Float64 values off the heap. */
  private async replicasIn(volume: Volume): Promise<ByteWriter[]> {
    const { store } = this.options;
    const known = Array.from({ length: SUBDIR_COUNT }, () => new ByteWriter(0));
    for (let shard = 0; shard < store.finalizedShardCount && !this.pacer.stopped; shard++) {
      store.walkFinalized(shard, (replica) => {
        if (replica.volume === volume.index) known[subdirOf(replica.blockId)]!.float64(replica.blockId);
      });
      await new Promise<void>(store.files.endOfIteration);
    }
    return known;
  }

  private async scanDirectory(volume: Volume, subdir: number, known: readonly BlockId[]): Promise<void> {
    const { reconciler, log } = this.options;
    const directory = volume.subdirPath(subdir);
    const { blocks, stamps } = replicasFromFileNames(await this.filesFor(volume).list(directory));
    const belongs = (blockId: BlockId): boolean => subdirOf(blockId) === subdir;
    for (const blockId of blocks)
      if (!belongs(blockId)) log.warn('a replica is in the wrong directory', { directory, blockId });
    const listed = blocks.filter(belongs);
    const differing = new Set([...known, ...listed, ...[...stamps.keys()].filter(belongs)]);
    for (let from = 0; from < listed.length && !this.pacer.stopped; from += FILES_PER_STEP) {
      const some = listed.slice(from, from + FILES_PER_STEP);
      const found = await this.filesFor(volume)
        .stats(some.map((id) => `${directory}/${blockFileName(id)}`))
        .catch((error) => {
          if (!isSingleFileError(error)) throw error;
          // The reconciler checks each of these files, and so finds the one with the error.
          return [];
        });
      for (const [at, blockId] of some.entries())
        if (this.matches(volume, blockId, stamps.get(blockId), found[at]?.sizeBytes)) differing.delete(blockId);
    }
    for (const blockId of differing) {
      if (this.pacer.stopped) return;
      // A report of a bad block may reach a namenode after the verified full report, which must not list the replica as good.
      const stamp = stamps.get(blockId) ?? (volume.isUnverified ? NO_STAMP : null);
      await reconciler.check(volume, blockId, stamp).catch((error) => this.skip(volume, [blockId], error));
    }
  }

  /**
   * Whether the files of a block agree with the replica in memory.
   * @param stamp that of the newest meta file
   * @param sizeBytes that of the data file
   */
  private matches(volume: Volume, blockId: BlockId, stamp: number | undefined, sizeBytes: number | undefined): boolean {
    const view = this.options.store.view(blockId);
    if (view?.volume !== volume) return false;
    if (view.state !== 'FINALIZED') return true;
    const expectedBytes = volume.savings.fileOf(blockId)?.sizeBytes ?? view.lengthBytes;
    return stamp === view.generationStamp && sizeBytes === expectedBytes;
  }

  /**
   * Logs an error that may affect only one file or directory, so that the scan continues. Rethrows all other errors.
   * @param unchecked the blocks that the error has hidden. Like the startup scan, a verification leaves their replicas out
   */
  private async skip(volume: Volume, unchecked: readonly BlockId[], error: Error): Promise<void> {
    const { store, log } = this.options;
    if (!isSingleFileError(error) && !isOutOfSpace(error)) throw error;
    log.warn('the directory scanner could not check a file', { directory: volume.directory, error });
    store.diskError(volume, error);
    for (const blockId of volume.isUnverified ? unchecked : []) {
      volume.hasSkippedReplicas ||= errorMayHideIntactReplica(error);
      await store.serialized(blockId, async (locked) => {
        const view = store.view(blockId);
        if (view?.volume === volume && view.state === 'FINALIZED') locked.forget(view);
      });
    }
  }
}
