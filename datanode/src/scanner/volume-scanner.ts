import type { Clock } from '@rfs/base/env';
import { BandwidthThrottler, roundOverdueMs } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import type { Block, JobThrottle, ReplicaStore, Volume } from '../store/index.js';
import type { ScanCounters } from './counters.js';
import { ScanCursor } from './cursor.js';
import { ScanPacer } from './pacer.js';
import { OPEN_COST_BYTES, type ReplicaVerifier } from './replica-verifier.js';
import type { ScanSettings } from './settings.js';
import { SuspectBlocks } from './suspect-blocks.js';
import { VolumeBlockIterator } from './volume-block-iterator.js';

/** The pause after an error that is not about a single replica. */
const ERROR_REST_MS = 60_000;

export interface VolumeScannerOptions {
  readonly store: ReplicaStore;
  readonly volume: Volume;
  readonly clock: Clock;
  readonly log: Logger;
  readonly settings: ScanSettings;
  readonly counters: ScanCounters;
  readonly check: ReplicaVerifier;
}

/**
 * The block scanner of one volume.
 * Reads all finalized replicas of a volume again and again, once in each period, and reports damaged ones
 * (VolumeScanner). Suspects take turns with the replicas of the round. When a round takes longer than the
 * period, the next one starts at once.
 */
export class VolumeScanner {
  private readonly options: VolumeScannerOptions;
  private readonly pacer: ScanPacer;
  private readonly pace: JobThrottle;
  private readonly suspects = new SuspectBlocks();
  private readonly cursor: ScanCursor;
  private readonly walk: VolumeBlockIterator;
  private running: Promise<void> | null = null;

  constructor(options: VolumeScannerOptions) {
    const { clock, settings, volume, store } = options;
    this.options = options;
    this.pacer = new ScanPacer(clock);
    this.pace = { throttle: new BandwidthThrottler(clock, settings.bytesPerSecond), signal: this.pacer.signal };
    this.cursor = new ScanCursor(options, volume, 'scanner.cursor');
    this.walk = new VolumeBlockIterator(store.backgroundFiles, volume, this.cursor);
  }

  start(): void {
    this.running ??= this.run();
  }

  /** Checks a replica out of turn, unless it was checked a moment ago. */
  suspect(block: Block): void {
    if (this.suspects.add(block.blockId, block.generationStamp, this.options.clock.monotonicMs())) this.pacer.wake();
  }

  /** See `roundOverdueMs`. Replicas are not counted by volume, so the estimate allows for opening those of all volumes. */
  get overdueMs(): number {
    const { store, volume, settings } = this.options;
    if (volume.failure !== null) return 0;
    const bytes = volume.plainBytes + store.finalizedCount * OPEN_COST_BYTES;
    const workMs = (1000 * bytes) / settings.bytesPerSecond;
    return roundOverdueMs({ ageMs: this.cursor.ageMs, periodMs: settings.periodMs, workMs });
  }

  /** Resolves when no read is running and the cursor is saved. */
  async stop(): Promise<void> {
    this.pacer.stop();
    await this.running;
  }

  private async run(): Promise<void> {
    const { store, volume, log } = this.options;
    let restMs = 0;
    await this.cursor.load();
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
    await this.cursor.save();
  }

  /** Checks at most one suspect and one replica of the round. Returns how long to pause afterwards. */
  private async step(): Promise<number> {
    const { settings, counters, log, volume, check } = this.options;
    const { pace, cursor } = this;
    const suspect = this.suspects.take();
    if (suspect !== null) await check.check(suspect, volume, pace);
    const restMs = cursor.restMs(settings.periodMs);
    if (restMs > 0 || this.pacer.stopped) return restMs;
    if (cursor.atEnd) cursor.beginRound();
    const next = await this.walk.next();
    if (next === null) {
      counters.rounds++;
      const tookMs = Math.round(cursor.ageMs);
      log.info('all replicas of a volume have been read', { directory: volume.directory, tookMs });
      if (tookMs > settings.periodMs) {
        log.warn('dfs.block.scanner.volume.bytes.per.second is too low to read a volume in each period', {
          directory: volume.directory,
          periodMs: settings.periodMs,
        });
      }
      await cursor.save();
      return 0;
    }
    await cursor.saveIfDue();
    await check.check(next, volume, pace);
    return 0;
  }
}
