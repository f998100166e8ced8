import { writeSync, writev } from 'node:fs';
import type { Clock } from '../env/index.js';

/** How many lines are kept in memory while they cannot be written. */
const MAX_KEPT = 1000;
/** A write that takes longer than this counts as hung. */
const TIMEOUT_MS = 1000;

/**
 * Writes lines to a file descriptor without blocking the event loop. So the daemon keeps running when the disk with the
 * log hangs. Errors do not stop it either: when the disk is full or the reader of a pipe is slow, lines are kept and
 * written with the next one. Beyond a limit, lines are only counted.
 */
export class AsyncAppender {
  private readonly fd: number;
  private readonly clock: Clock;
  /** Lines that are not written yet. The first one may be the rest of a partly written line. */
  private kept: Buffer[] = [];
  /** How many of these lines, from the first, are in a write that has not completed. */
  private underWay = 0;
  private sinceMs = 0;
  private isWriteScheduled = false;
  private lost = 0;

  constructor(fd: number, clock: Clock) {
    this.fd = fd;
    this.clock = clock;
  }

  /** True when a write has not completed for a long time. */
  get hangs(): boolean {
    return this.underWay > 0 && this.clock.monotonicMs() - this.sinceMs > TIMEOUT_MS;
  }

  /** Adds a line. All lines of one event-loop iteration are written together after it. */
  write(line: string): void {
    if (this.kept.length < MAX_KEPT) this.kept.push(Buffer.from(line));
    else this.lost++;
    if (this.isWriteScheduled || this.underWay > 0) return;
    this.isWriteScheduled = true;
    queueMicrotask(() => {
      this.isWriteScheduled = false;
      if (this.underWay === 0) this.writeKept();
    });
  }

  /**
   * Writes all kept lines before the process exits. If a write is still running they are written after it, and the
   * process waits for that when it exits.
   */
  flush(): void {
    this.reportLost();
    const rest = this.kept.splice(this.underWay);
    if (this.underWay > 0) {
      if (rest.length > 0) writev(this.fd, rest, () => undefined);
      return;
    }
    try {
      for (const line of rest) writeSync(this.fd, line);
    } catch {
      // There is no other place to report this error.
    }
  }

  private writeKept(): void {
    this.reportLost();
    this.underWay = this.kept.length;
    if (this.underWay === 0) return;
    this.sinceMs = this.clock.monotonicMs();
    writev(this.fd, this.kept.slice(), (error, written) => {
      const tried = this.underWay;
      this.underWay = 0;
      if (error === null) this.drop(written);
      if (error === null || this.kept.length > tried) this.writeKept();
    });
  }

  private drop(bytes: number): void {
    let left = bytes;
    let whole = 0;
    for (const { length } of this.kept) {
      if (length > left) break;
      left -= length;
      whole++;
    }
    this.kept.splice(0, whole);
    if (left > 0) this.kept[0] = this.kept[0]!.subarray(left);
  }

  private reportLost(): void {
    if (this.lost === 0 || this.kept.length >= MAX_KEPT) return;
    this.kept.push(
      Buffer.from(`{"level":"warn","lines":${this.lost},"msg":"lines of this log could not be written"}\n`),
    );
    this.lost = 0;
  }
}
