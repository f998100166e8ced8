import { maxOf } from '@rfs/base/collections';
import { datanodeOptions, defaultOf } from '@rfs/base/config';
import type { Clock, Random } from '@rfs/base/env';
import type { BlockId } from '@rfs/base/ids';
import type { Logger } from '@rfs/base/log';
import type { Block, ReplicaStore, Volume } from '../store/index.js';
import { newScanCounters, type ScanCounters } from './counters.js';
import { DirectoryScanner } from './directory-scanner.js';
import { OnDemandVerifier } from './on-demand-verifier.js';
import { ReplicaReconciler } from './reconcile.js';
import { ReplicaVerifier } from './replica-verifier.js';
import type { ScanSettings } from './settings.js';
import { VolumeScanner } from './volume-scanner.js';

export interface ScannersOptions {
  readonly store: ReplicaStore;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly settings: ScanSettings;
  /** Called for a damaged replica, to report it to the namenodes. */
  readonly reportBad: (block: Block, volume: Volume) => void;
  /** Called when a replica is good that a namenode has asked about, or that was marked as damaged. */
  readonly verified: (block: Block, volume: Volume, digest: Uint8Array) => void;
  /** Called when the volumes that were loaded from saved maps have all been verified. */
  readonly onVolumesVerified: () => void;
}

/** The background scanners that detect damaged replicas on a datanode. */
export class Scanners {
  readonly counters: ScanCounters = newScanCounters();
  /** Empty when the block scanner is off. */
  private readonly volumes = new Map<Volume, VolumeScanner>();
  private readonly scannerOf: (volume: Volume) => VolumeScanner | null;
  private readonly directories: DirectoryScanner;
  private readonly requested: OnDemandVerifier;
  private readonly store: ReplicaStore;
  private readonly reconciler: ReplicaReconciler;

  /**
   * A negative period or a bandwidth of 0 switches the block scanner off. A period of 0 means the default
   * (BlockScanner.Conf).
   */
  constructor(options: ScannersOptions) {
    const { settings, store, clock, random, log, reportBad } = options;
    const { counters } = this;
    this.store = store;
    this.reconciler = new ReplicaReconciler({
      store,
      log,
      counters,
      reportBad,
      suspect: (block, volume) => this.suspect(block, volume),
    });
    const check = new ReplicaVerifier({
      store,
      log,
      counters,
      reportBad,
      filesMissing: (blockId, volume) => this.reconciler.check(volume, blockId, null),
    });
    this.requested = new OnDemandVerifier({
      store,
      check,
      onVerified: ({ block, volume, digest }) => options.verified(block, volume, digest),
    });
    const on = settings.periodMs >= 0 && settings.bytesPerSecond > 0;
    const scan = {
      ...settings,
      periodMs: settings.periodMs === 0 ? defaultOf(datanodeOptions.scanPeriodMs) : settings.periodMs,
    };
    this.scannerOf = (volume) =>
      on ? new VolumeScanner({ store, volume, clock, log, settings: scan, counters, check }) : null;
    for (const volume of store.volumes) this.prepare(volume);
    this.directories = new DirectoryScanner({
      store,
      clock,
      random,
      log,
      settings,
      reconciler: this.reconciler,
      onVerified: options.onVolumesVerified,
    });
  }

  start(): void {
    for (const scanner of this.volumes.values()) scanner.start();
    this.directories.start();
    for (const volume of this.store.volumes) this.checkAtStart(volume);
  }

  /** Starts to scan a new volume. The scan ends by itself when the volume fails or is removed. */
  add(volume: Volume): void {
    this.prepare(volume)?.start();
    this.checkAtStart(volume);
  }

  /**
   * Marks a replica as suspect after a failed read that does not prove corruption. Suspect replicas are verified early.
   */
  suspect(block: Block, volume: Volume): void {
    this.volumes.get(volume)?.suspect(block);
  }

  /**
   * Marks the replicas that share a damaged replica's data file as suspect. They are damaged too, unless only the meta
   * file is affected.
   */
  suspectSharers({ poolId, blockId }: Block, volume: Volume): void {
    for (const other of volume.savings.sharers(blockId)) {
      const view = this.store.view(other);
      if (view !== null && other !== blockId) this.suspect({ ...view, poolId }, volume);
    }
  }

  /** Reconciles memory and disk after a reader did not find a file of the replica. */
  filesMissing(blockId: BlockId, volume: Volume): void {
    this.reconciler.check(volume, blockId, null).catch((error) => this.store.diskError(volume, error));
  }

  /** The `roundOverdueMs` of both scanners, each on the volume where it is largest. */
  get overdueMs(): Record<'block' | 'directory', number> {
    const block = maxOf([0, ...Array.from(this.volumes.values(), ({ overdueMs }) => overdueMs)]);
    return { block, directory: this.directories.overdueMs };
  }

  /** Verifies a replica immediately at a namenode's request. A good result is reported too. */
  verify(block: Block): void {
    this.requested.add(block);
  }

  /** Resolves when no read is running and the cursors are saved. */
  async stop(): Promise<void> {
    await Promise.all([
      ...[...this.volumes.values()].map((scanner) => scanner.stop()),
      this.directories.stop(),
      this.requested.stop(),
    ]);
  }

  /** Checks the replicas that a power loss may have torn, and the damaged ones, which an operator may have restored. */
  private checkAtStart(volume: Volume): void {
    const { store } = this;
    this.requested.addFinalized(volume.writtenBeforeBoot.take());
    for (const blockId of volume.failure === null ? volume.damaged.blocks.keys() : []) {
      if (store.view(blockId)?.volume === volume) this.requested.addFinalized([blockId]);
      else volume.damaged.delete(blockId).catch((error) => store.diskError(volume, error));
    }
  }

  private prepare(volume: Volume): VolumeScanner | null {
    const scanner = this.scannerOf(volume);
    if (scanner !== null) this.volumes.set(volume, scanner);
    return scanner;
  }
}
