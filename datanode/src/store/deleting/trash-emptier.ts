import { PeriodicTask } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import type { ReplicaStore } from '../replica-store.js';
import type { Volume } from '../volumes/volume.js';

const CHECK_MS = 1000;
/**
 * The trash is purged early when available space falls below the larger of these two limits. This must happen before
 * the volume is full, because namenodes place no blocks on a full volume, so no write would trigger the purge.
 */
const MIN_AVAILABLE_BYTES = 1024 ** 3;
const MIN_AVAILABLE_SHARE = 0.01;

/**
 * Purges replicas from the trash, oldest first, when they expire or their space is needed. Suspended during a trial.
 */
export class ReplicaTrashEmptier {
  private readonly store: ReplicaStore;
  private readonly intervalMs: number;
  private readonly log: Logger;
  /** Each volume has its own run, because a disk may hang. */
  private readonly running = new Map<Volume, Promise<void>>();
  private readonly checks: PeriodicTask;
  private stopped = false;
  /** The trial status last reported by the active namenode. */
  private isFinalized: boolean | undefined;

  /** @param intervalMs how long a replica stays in the trash (rfs.datanode.trash.interval) */
  constructor(store: ReplicaStore, intervalMs: number, log: Logger) {
    this.store = store;
    this.intervalMs = intervalMs;
    this.log = log;
    this.checks = new PeriodicTask(store.clock, CHECK_MS, () => void this.check());
  }

  start(): void {
    this.checks.start();
  }

  async stop(): Promise<void> {
    this.stopped = true;
    this.checks.stop();
    await Promise.all(this.running.values());
  }

  /** Records the trial status, which the active namenode sends as a rolling upgrade status. */
  follow(isFinalized: boolean): void {
    this.isFinalized = isFinalized;
    if (!isFinalized) for (const volume of this.store.volumes) volume.keepsDeleted = true;
  }

  /** Checks all volumes now. Resolves when nothing more is to be deleted. */
  async check(): Promise<void> {
    for (const volume of this.store.volumes) {
      const isIdle = volume.trash.batches.length === 0 && !volume.keepsDeleted;
      if (isIdle || volume.failure !== null || this.running.has(volume)) continue;
      const run = this.empty(volume).catch((error: Error) => {
        this.log.warn('the replica trash could not be emptied', { directory: volume.directory, error });
        this.store.diskError(volume, error);
      });
      this.running.set(
        volume,
        run.finally(() => this.running.delete(volume)),
      );
    }
    await Promise.all(this.running.values());
  }

  private async empty(volume: Volume): Promise<void> {
    const { trash, directory } = volume;
    if (volume.keepsDeleted) await (this.isFinalized ? this.endTrial(volume) : this.markTrial(volume));
    while (!this.stopped && volume.failure === null && !volume.keepsDeleted) {
      const [oldest] = trash.batches;
      if (oldest === undefined) return;
      const isExpired = this.store.clock.monotonicMs() >= oldest.closedAtMs + this.intervalMs;
      const wantedBytes = isExpired ? Number.POSITIVE_INFINITY : await this.missingBytes(volume);
      if (wantedBytes <= 0) return;
      const { replicas } = oldest;
      if (isExpired) this.log.info('replicas in the trash have expired', { directory, replicas });
      else
        this.log.warn('replicas in the trash are deleted early because space is running out', {
          directory,
          wantedBytes,
        });
      await trash.expunge(oldest, wantedBytes, this.store.backgroundFiles);
      // A file system may report freed space with a delay.
      if (!isExpired && trash.batches[0] === oldest) return;
    }
  }

  /**
   * Writes Apache's rolling upgrade marker, which preserves the trash after a restart until a namenode has responded.
   */
  private async markTrial({ directories: { upgradeMarker } }: Volume): Promise<void> {
    const { files } = this.store;
    if ((await files.sizeBytes(upgradeMarker)) === null) await files.replace(upgradeMarker, '');
  }

  /** Ends a trial by emptying the trash, including any trash that an Apache datanode has left on the volume. */
  private async endTrial(volume: Volume): Promise<void> {
    const { trash, directories, directory } = volume;
    this.log.info('the trial has ended, so the trash is emptied', { directory, replicas: trash.replicas });
    for (const batch of [...trash.batches]) {
      if (this.stopped) return;
      await trash.expunge(batch, Number.POSITIVE_INFINITY, this.store.backgroundFiles);
    }
    await this.store.backgroundFiles.removeTree(directories.apacheTrash);
    await this.store.files.remove(directories.upgradeMarker);
    volume.keepsDeleted = false;
  }

  private async missingBytes(volume: Volume): Promise<number> {
    await volume.refreshSpace();
    // An unresponsive disk reports no available space, but is not known to be full.
    if (!this.store.files.isResponsive(volume.directory)) return 0;
    return Math.max(MIN_AVAILABLE_BYTES, volume.capacityBytes * MIN_AVAILABLE_SHARE) - volume.availableBytes;
  }
}
