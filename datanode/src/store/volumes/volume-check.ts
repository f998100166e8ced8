import type { Clock } from '@rfs/base/env';
import type { FileSystem } from '../disk/file-system.js';
import { isResourceExhausted } from '../disk/resource-exhaustion.js';
import type { Volume } from './volume.js';

/** The minimum time between two checks of a volume, however many operations on it fail. */
const MIN_GAP_MS = 2000;

/**
 * Checks whether a volume can still be used, after an operation failed in a way that may concern only a single file
 * (DatasetVolumeChecker). The directories of the volume must exist, and a file can be created in them.
 */
export class VolumeChecker {
  private readonly files: FileSystem;
  private readonly clock: Clock;
  private readonly failed: (volume: Volume, error: Error) => void;
  private readonly lastMs = new Map<Volume, number>();
  private running: Promise<void> = Promise.resolve();

  /** @param failed called when the volume cannot be used */
  constructor(files: FileSystem, clock: Clock, failed: (volume: Volume, error: Error) => void) {
    this.files = files;
    this.clock = clock;
    this.failed = failed;
  }

  /** Checks the volume soon, unless it was checked a moment ago. */
  scheduleCheck(volume: Volume): void {
    const nowMs = this.clock.monotonicMs();
    if (nowMs - (this.lastMs.get(volume) ?? Number.NEGATIVE_INFINITY) < MIN_GAP_MS) return;
    this.lastMs.set(volume, nowMs);
    // Checks run at the same time, because one of them may take long.
    this.running = Promise.all([this.running, this.check(volume)]).then(() => undefined);
  }

  /** Resolves when no check is running. */
  idle(): Promise<void> {
    return this.running;
  }

  private async check(volume: Volume): Promise<void> {
    if (volume.failure !== null) return;
    try {
      await this.probe(volume);
    } catch (error) {
      if (isResourceExhausted(error)) return;
      this.failed(volume, error as Error);
    }
  }

  private async probe({ directories }: Volume): Promise<void> {
    const { files } = this;
    const version = `${directories.current}/VERSION`;
    if ((await files.sizeBytes(version)) === null) throw new Error(`${version} is gone`);
    for (const directory of [directories.finalized, directories.rbw, directories.tmp]) {
      const probe = `${directory}/rfs-probe`;
      await files.replace(probe, 'probe');
      await files.remove(probe);
    }
  }
}
