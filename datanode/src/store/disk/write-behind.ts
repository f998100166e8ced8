import type { Timer } from '@rfs/base/env';
import type { Disk } from './disk.js';
import { BACKGROUND } from './files.js';
import { AWAIT_WRITEBACK, EVICT, START_WRITEBACK, type SystemStep } from './system-calls.js';

/** Writeback covers whole windows of this size. Each of the several disk accesses of a sync may wait for one window. */
export const WINDOW_BYTES = 4 * 1024 * 1024;
/** On a disk that no client syncs or reads, a writer does not wait for the writeback of its last bytes up to this amount. */
export const LONE_LAG_BYTES = 16 * WINDOW_BYTES;
/** A disk counts as synced by clients for this long after a sync. */
const SYNC_MEMORY_MS = 30_000;
/** The longest delay of one write. With very many writers, waiting for the writeback would exceed their clients' timeout. */
export const MAX_DELAY_MS = 5000;

/**
 * Limits the dirty pages of a file that is written sequentially, and can evict them afterwards
 * (BlockReceiver.manageWriterOsCache). Without it, the kernel writes hundreds of megabytes at once, and a sync of another
 * file waits for them. One window is written back while the next one is filled.
 */
export class WriteBehind {
  /** The first error of a writeback. fdatasync does not report it again, so the file must. */
  failure: Error | null = null;
  private readonly disk: Disk;
  private readonly descriptor: number;
  private readonly dropsBehind: boolean;
  private state: 'idle' | 'queued' | 'running' | 'closed' = 'idle';
  /** The end of the written data, of the data whose writeback has been requested, and of the data that is on disk. */
  private writtenBytes = 0;
  private requestedBytes = 0;
  private cleanBytes = 0;
  private client = BACKGROUND;
  private delayed: { readonly resume: () => void; readonly timer: Timer } | null = null;
  private readonly afterRunning: (() => void)[] = [];

  /** @param dropsBehind true to evict the data from the page cache once it is on disk */
  constructor(disk: Disk, descriptor: number, dropsBehind: boolean) {
    this.disk = disk;
    this.descriptor = descriptor;
    this.dropsBehind = dropsBehind;
  }

  /** Calls `write` at once, or when the writeback has caught up. Only one write may wait at a time. */
  admit(write: () => void): void {
    if (this.state === 'idle' || this.writtenBytes - this.requestedBytes < WINDOW_BYTES) write();
    else this.delayed = { resume: write, timer: this.disk.scheduler.clock.setTimer(MAX_DELAY_MS, this.resume) };
  }

  /** Records that `client` has written the range to the page cache. */
  written(position: number, lengthBytes: number, client: string): void {
    if (this.writtenBytes === 0) this.requestedBytes = this.cleanBytes = position - (position % WINDOW_BYTES);
    this.writtenBytes = Math.max(this.writtenBytes, position + lengthBytes);
    this.client = client;
    this.request();
  }

  /** Calls `action` when no writeback is running, so that {@link failure} covers all that have begun. */
  whenSettled(action: () => void): void {
    if (this.state === 'running') this.afterRunning.push(action);
    else action();
  }

  /** Leaves the remaining dirty pages to the kernel. Resolves when the descriptor is no longer used. */
  close(): Promise<void> {
    return new Promise((resolve) =>
      this.whenSettled(() => {
        this.state = 'closed';
        resolve();
      }),
    );
  }

  private request(): void {
    const { disk, client, requestedBytes: from } = this;
    if (this.state !== 'idle' || this.failure !== null || this.writtenBytes - from < WINDOW_BYTES) return;
    const to = this.writtenBytes - (this.writtenBytes % WINDOW_BYTES);
    this.requestedBytes = to;
    this.state = 'queued';
    disk.scheduler.submit<void>({
      ioClass: client === BACKGROUND ? 'background' : 'writeback',
      client,
      bytes: to - from,
      failsOnStall: false,
      start: (respond) => {
        // The descriptor of a closed file may belong to another file by now.
        const steps = this.state === 'closed' ? [] : this.stepsFor(from, to);
        if (this.state === 'queued') this.state = 'running';
        disk.startOf(steps)(respond);
      },
      done: this.done,
    });
  }

  private stepsFor(from: number, to: number): SystemStep[] {
    const { descriptor, cleanBytes } = this;
    const steps: SystemStep[] = [[START_WRITEBACK, descriptor, from, to - from]];
    this.cleanBytes = Math.max(cleanBytes, to - this.lagBytes);
    if (this.cleanBytes === cleanBytes) return steps;
    steps.push([AWAIT_WRITEBACK, descriptor, cleanBytes, this.cleanBytes - cleanBytes]);
    if (this.dropsBehind) steps.push([EVICT, descriptor, cleanBytes, this.cleanBytes - cleanBytes]);
    return steps;
  }

  /** How much data may still be on its way to the disk when a request completes. */
  private get lagBytes(): number {
    const { state, clock } = this.disk.scheduler;
    const isShared = state.total('read') > 0 || clock.monotonicMs() - state.get('lastSyncMs') < SYNC_MEMORY_MS;
    return isShared || this.dropsBehind || this.client === BACKGROUND ? 0 : LONE_LAG_BYTES;
  }

  private readonly done = (error: Error | null): void => {
    if (this.state === 'closed') return;
    this.failure ??= error;
    this.state = 'idle';
    for (const action of this.afterRunning.splice(0)) action();
    this.request();
    this.resume();
  };

  private readonly resume = (): void => {
    const { delayed } = this;
    this.delayed = null;
    delayed?.timer.cancel();
    delayed?.resume();
  };
}
