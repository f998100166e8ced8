import { Readable } from 'node:stream';
import { type Clock, PeriodicTask } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import type { RunningExport, StartExport } from '../export/exports.js';
import type { ExportedState, ExportRequest } from '../export/job.js';
import { openTempExportFile, type TempExportFile } from '../query/export-file.js';

/** A reader that takes nothing for this long is disconnected. */
const IDLE_TIMEOUT_MS = 600_000;
const CHECK_MS = 1000;
const READ_BYTES = 1 << 20;

/** How far a slow reader may hold up an export. */
const LIMITS = {
  /** What the reader has not taken yet waits in a temporary file, up to this size. */
  spoolBytes: 256 << 20,
  /**
   * The maximum number of namespace changes while the export is stalled on a full spool. Each grows the store by a few
   * KB.
   */
  stalledChanges: 100_000,
};

export interface ExportStreamDeps {
  readonly clock: Clock;
  /** Returns a counter of namespace changes. Returning a constant disables the `stalledChanges` limit. */
  readonly changes: () => number;
  readonly limits?: typeof LIMITS;
}

/**
 * The byte stream of an export. A running export holds a read transaction, which keeps the store from reusing space. So
 * the export runs at full speed into a spool, regardless of the reader's speed.
 */
export class ExportStream extends Readable {
  /** Resolves when the export begins or is refused. */
  readonly state: Promise<ExportedState | Failure>;
  private readonly deps: ExportStreamDeps;
  /** Undefined while it starts. It may be refused at once. */
  private export: RunningExport | undefined;
  private spool: TempExportFile | undefined;
  /** The range of the spool that the reader has not taken. */
  private readAt = 0;
  private writeAt = 0;
  /** The operations on the spool, one after another. */
  private queue: Promise<void> = Promise.resolve();
  private isWanted = false;
  private hasEnded = false;
  /** The chunks that were not requested because the spool was full. */
  private owed = 0;
  private stalledChanges = 0;
  private lastReadMs: number;
  private readonly watchdog: PeriodicTask;

  constructor(start: StartExport, deps: ExportStreamDeps, request: Omit<ExportRequest, 'defaultPolicy'>) {
    super({ highWaterMark: 1 });
    this.deps = deps;
    this.lastReadMs = deps.clock.monotonicMs();
    this.watchdog = this.startWatchdog();
    // Without a listener, an error before the response begins would crash the namenode. `state` reports it to the
    // caller.
    this.on('error', () => undefined);
    let begin: (state: ExportedState | Failure) => void = () => undefined;
    this.state = new Promise((resolve) => {
      begin = resolve;
    });
    this.export = start(request, {
      begun: begin,
      refused: (refusal) => {
        begin(refusal);
        this.destroy();
      },
      chunk: (bytes) => this.enqueue(() => this.accept(bytes)),
      ended: () =>
        this.enqueue(() => {
          this.hasEnded = true;
        }),
      failed: (error) => {
        begin(failure('IOException', `The export failed: ${error.message}`));
        this.destroy(error);
      },
    });
    // Two chunks are in flight, so that the export continues while one is written.
    this.export.more();
    this.export.more();
  }

  override _read(): void {
    this.lastReadMs = this.deps.clock.monotonicMs();
    this.enqueue(() => {
      this.isWanted = true;
    });
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.watchdog.stop();
    this.export?.stop();
    this.queue.then(() => this.spool?.close()).then(() => done(error), done);
  }

  private get limits(): typeof LIMITS {
    return this.deps.limits ?? LIMITS;
  }

  private enqueue(action: () => Promise<void> | void): void {
    const run = async (): Promise<void> => {
      if (this.destroyed) return;
      await action();
      await this.deliver();
    };
    this.queue = this.queue.then(run).catch((error: Error) => void this.destroy(error));
  }

  private async accept(bytes: Uint8Array): Promise<void> {
    this.owed++;
    if (bytes.length === 0) return;
    if (this.isWanted && this.readAt === this.writeAt) return this.give(bytes);
    this.spool ??= await openTempExportFile();
    const { bytesWritten } = await this.spool.write(bytes, 0, bytes.length, this.writeAt);
    if (bytesWritten < bytes.length) throw new Error('the temporary directory is full');
    this.writeAt += bytes.length;
  }

  /** Gives the reader the next piece of the spool, and requests more chunks while the spool has room. */
  private async deliver(): Promise<void> {
    if (this.isWanted && this.spool !== undefined && this.readAt < this.writeAt) {
      const piece = Buffer.allocUnsafeSlow(Math.min(READ_BYTES, this.writeAt - this.readAt));
      const { bytesRead } = await this.spool.read(piece, 0, piece.length, this.readAt);
      this.readAt += bytesRead;
      this.give(piece.subarray(0, bytesRead));
    }
    if (this.readAt === this.writeAt) [this.readAt, this.writeAt] = [0, 0];
    if (this.hasEnded && this.writeAt === 0 && this.isWanted) this.give(null);
    for (; this.owed > 0 && !this.hasEnded && this.writeAt < this.limits.spoolBytes; this.owed--) this.export?.more();
  }

  private give(bytes: Uint8Array | null): void {
    this.isWanted = false;
    this.push(bytes);
  }

  private startWatchdog(): PeriodicTask {
    const { clock, changes } = this.deps;
    let before = changes();
    return new PeriodicTask(clock, CHECK_MS, () => {
      if (this.owed > 0 && !this.hasEnded) this.stalledChanges += changes() - before;
      const isIdle = !this.isWanted && clock.monotonicMs() - this.lastReadMs >= IDLE_TIMEOUT_MS;
      if (isIdle || this.stalledChanges > this.limits.stalledChanges)
        this.destroy(new Error('the client reads the export too slowly'));
      before = changes();
    }).start();
  }
}
