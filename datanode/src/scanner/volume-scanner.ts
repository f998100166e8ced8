import type { Clock } from '@rfs/base/env';
import { BandwidthThrottler } from '@rfs/base/env';
import type { BlockId } from '@rfs/base/ids';
import type { Logger } from '@rfs/base/log';
import type { Block, JobThrottle, ReplicaStore, Volume } from '../store/index.js';
import type { ScanCounters } from './counters.js';
import { newScanCursor, readScanCursor, type ScanCursor, writeScanCursor } from './cursor.js';
import { ScanPacer } from './pacer.js';
import { RecentlyReadReplicas } from './recent-reads.js';
import type { ReplicaVerifier } from './replica-verifier.js';
import { SuspectBlocks } from './suspect-blocks.js';
import { VolumeBlockIterator } from './volume-block-iterator.js';

/** The pause after an error that is not about a single replica. */
const ERROR_REST_MS = 60_000;

export interface BlockScanSettings {
  /** Each replica is read once in this time. */
  readonly periodMs: number;
  /** The bandwidth that the scan of one volume may use. */
  readonly bytesPerSecond: number;
  readonly cursorSaveMs: number;
}

export interface VolumeScannerOptions {
  readonly store: ReplicaStore;
  readonly volume: Volume;
  readonly clock: Clock;
  readonly log: Logger;
  readonly settings: BlockScanSettings;
  readonly counters: ScanCounters;
  readonly check: ReplicaVerifier;
}

/**
 * The block scanner of one volume.
 * Reads all finalized replicas of a volume again and again, once in each period, and reports damaged ones
 * (VolumeScanner). Suspects come first, then replicas that a client has just read. When a round takes longer than the
 * period, the next one starts at once.
 */
export class VolumeScanner {
  private readonly options: VolumeScannerOptions;
  private readonly pacer: ScanPacer;
  private readonly pace: JobThrottle;
  private readonly suspects = new SuspectBlocks();
  private readonly justRead = new RecentlyReadReplicas();
  private readonly cursorPath: string;
  private cursor: ScanCursor;
  private walk: VolumeBlockIterator;
  private savedMs = 0;
  private running: Promise<void> | null = null;

  constructor(options: VolumeScannerOptions) {
    const { clock, settings, volume, store } = options;
    this.options = options;
    this.pacer = new ScanPacer(clock);
    this.pace = { throttle: new BandwidthThrottler(clock, settings.bytesPerSecond), signal: this.pacer.signal };
    this.cursorPath = `${volume.directories.pool}/scanner.cursor`;
    this.cursor = newScanCursor(clock.nowMs());
    this.walk = new VolumeBlockIterator(store.backgroundFiles, volume, this.cursor);
  }

  start(): void {
    this.running ??= this.run();
  }

  /** Checks a replica before all others, unless it was checked a moment ago. */
  suspect(block: Block): void {
    if (this.suspects.add(block.blockId, block.generationStamp, this.options.clock.monotonicMs())) this.pacer.wake();
  }

  /** Records that a client has read the replica, so that it is verified early unless this round has already done so. */
  read(blockId: BlockId): void {
    this.justRead.add(blockId);
  }

  /** Resolves when no read is running and the cursor is saved. */
  async stop(): Promise<void> {
    this.pacer.stop();
    await this.running;
  }

  private async run(): Promise<void> {
    const { store, volume, clock, log } = this.options;
    let restMs = 0;
    try {
      this.cursor = await readScanCursor(store.backgroundFiles, this.cursorPath, clock.nowMs());
      this.walk = new VolumeBlockIterator(store.backgroundFiles, volume, this.cursor);
      this.savedMs = clock.monotonicMs();
    } catch (error) {
      log.warn('the scan of a volume starts again: its cursor could not be read', {
        directory: volume.directory,
        error,
      });
    }
    while (!this.pacer.stopped && volume.failure === null) {
      try {
        restMs = await this.step();
      } catch (error) {
        log.warn('the scan of a volume was interrupted', { directory: volume.directory, error });
        store.diskError(volume, error as Error);
        restMs = ERROR_REST_MS;
      }
      if (this.suspects.count === 0) await this.pacer.rest(restMs);
    }
    if (volume.failure === null) await this.save();
  }

  /** Checks one replica. Returns how long to pause afterwards. */
  private async step(): Promise<number> {
    const { clock, settings, counters, log, volume, check } = this.options;
    const { pace } = this;
    const suspect = this.suspects.take();
    if (suspect !== null) {
      await check.check(suspect, volume, pace);
      return 0;
    }
    const { cursor } = this;
    if (cursor.atEnd) {
      const restMs = cursor.roundStartMs + settings.periodMs - clock.nowMs();
      if (restMs > 0) return restMs;
      this.cursor = newScanCursor(clock.nowMs());
      this.walk = new VolumeBlockIterator(this.options.store.backgroundFiles, volume, this.cursor);
      this.justRead.beginRound();
    }
    const read = this.justRead.take((blockId) => this.walk.passed(blockId));
    if (read !== null) {
      await check.check(read, volume, pace);
      return 0;
    }
    const next = await this.walk.next();
    if (next === null) {
      counters.rounds++;
      const tookMs = clock.nowMs() - this.cursor.roundStartMs;
      log.info('all replicas of a volume have been read', { directory: volume.directory, tookMs });
      if (tookMs > settings.periodMs) {
        log.warn('dfs.block.scanner.volume.bytes.per.second is too low to read a volume in each period', {
          directory: volume.directory,
          periodMs: settings.periodMs,
        });
      }
      await this.save();
      return 0;
    }
    if (!this.justRead.wasTaken(next)) await check.check(next, volume, pace);
    if (clock.monotonicMs() - this.savedMs >= settings.cursorSaveMs) await this.save();
    return 0;
  }

  private async save(): Promise<void> {
    const { store, clock, log, volume } = this.options;
    this.savedMs = clock.monotonicMs();
    try {
      await writeScanCursor(store.backgroundFiles, this.cursorPath, this.cursor, clock.nowMs());
    } catch (error) {
      log.warn('the cursor of a scan could not be saved', { directory: volume.directory, error });
      store.diskError(volume, error as Error);
    }
  }
}
