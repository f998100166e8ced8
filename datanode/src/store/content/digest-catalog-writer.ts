import type { Clock, Timer } from '@rfs/base/env';
import { subdirOf } from '../disk/layout.js';
import type { Volume } from '../volumes/volume.js';
import type { DigestCatalogRecord } from './digest-catalog.js';

/** PERF: writing one record alone would take more disk calls than the rest of a small replica. */
const FLUSH_DELAY_MS = 250;

/**
 * Writes the digests of replicas from clients' pipelines to the catalogs in batches. A replica is complete without its record.
 * If a crash or a full disk loses the record, the digest is computed again from the replica. A copy or a repaired replica must
 * not use this class, because the catalog may have a record of its damaged predecessor with the same generation stamp.
 */
export class DigestCatalogWriter {
  private readonly clock: Clock;
  private readonly failed: (volume: Volume, error: Error) => void;
  private readonly dirty = new Set<Volume>();
  private timer: Timer | null = null;

  /** @param failed called when a volume's records could not be written */
  constructor(clock: Clock, failed: (volume: Volume, error: Error) => void) {
    this.clock = clock;
    this.failed = failed;
  }

  /** Adds a record, which readers of the catalog see at once. */
  appendLater(volume: Volume, record: DigestCatalogRecord): void {
    volume.catalog.appendLater(subdirOf(record.blockId), record);
    this.dirty.add(volume);
    this.timer ??= this.clock.setTimer(FLUSH_DELAY_MS, () => {
      this.timer = null;
      for (const each of this.dirty) void this.flush(each);
    });
  }

  /** Resolves when all records of a working volume have been written, or have failed. */
  async flush(volume: Volume): Promise<void> {
    this.dirty.delete(volume);
    if (volume.failure !== null) return;
    await volume.catalog.flush().catch((error: Error) => this.failed(volume, error));
  }
}
