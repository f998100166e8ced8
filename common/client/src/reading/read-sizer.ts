import type { Clock } from '@rfs/base/env';

/** This much arrives in two packets, which fit into one small receive segment. */
const MIN_RANGE_BYTES = 128 * 1024;
const MAX_RANGE_BYTES = 8 * 1024 * 1024;
/** Sockets buffer this much at once even if the reader has stopped. So it does not show that a reader is fast. */
const TAKEN_BY_SOCKETS_BYTES = 4 * 1024 * 1024;
/** If a range is consumed faster than this, the next one is larger. Otherwise the next one is smaller. */
const RANGE_MS = 100;

/**
 * Decides how much of a block to request at a time when most readers are slow. A datanode can send a small range
 * immediately, so no buffers fill up in between. The ranges grow for a reader that keeps consuming them quickly.
 */
export class ReadSizer {
  private readonly clock: Clock;
  private rangeBytes = MIN_RANGE_BYTES;
  private takenBytes = -MIN_RANGE_BYTES;
  private requestedMs = 0;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** The size of the next range. Called after the previous range was read. */
  next(): number {
    const nowMs = this.clock.monotonicMs();
    const isQuick = nowMs - this.requestedMs < RANGE_MS;
    this.requestedMs = nowMs;
    this.takenBytes += this.rangeBytes;
    if (this.takenBytes >= TAKEN_BY_SOCKETS_BYTES) {
      const wanted = isQuick ? this.rangeBytes * 2 : this.rangeBytes / 2;
      this.rangeBytes = Math.min(MAX_RANGE_BYTES, Math.max(MIN_RANGE_BYTES, wanted));
    }
    return this.rangeBytes;
  }
}
