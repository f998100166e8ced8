import type { Disk } from './disk.js';
import type { FileCalls, FileStatus } from './file-calls.js';
import {
  BACKGROUND_IO_CLIENT,
  type BlockFile,
  type PageCacheAdvice,
  type ReadCallback,
  type SecondFileWrite,
  type WriteCallback,
} from './file-system.js';
import type { IoCallback } from './scheduler/io-scheduler.js';
import type { IoClass } from './scheduler/policy.js';
import { CLOSE, EVICT, PREALLOCATION_BYTES, PREFETCH, type SystemCallStep, WRITE } from './system-calls.js';
import { WriteBehind } from './write-behind.js';

export interface DiskFileOptions {
  /** A `borrowed` file is written by this thread, but opened and closed by another one. */
  readonly use: 'read' | 'write' | 'borrowed';
  /** The client of operations that name none. */
  readonly client: string;
  readonly openedBytes?: number;
  /** True to evict written data from the page cache. */
  readonly dropsBehind?: boolean;
}

/** An open file whose system calls go through the scheduler of its disk. */
export class DiskFile implements BlockFile {
  readonly disk: Disk;
  readonly descriptor: number;
  readonly openedBytes: number | undefined;
  private readonly use: DiskFileOptions['use'];
  private readonly client: string;
  private readonly writeBehind: WriteBehind | null;
  /** The number of requests that may still use the descriptor, even if their callers already got an error. */
  private requests = 0;
  private onIdle: (() => void) | null = null;

  constructor(disk: Disk, descriptor: number, { use, client, openedBytes, dropsBehind = false }: DiskFileOptions) {
    this.disk = disk;
    this.descriptor = descriptor;
    this.openedBytes = openedBytes;
    this.use = use;
    this.client = client;
    const writesBehind = use !== 'read' && (disk.context.syncsBehindWrites || dropsBehind);
    this.writeBehind = writesBehind ? new WriteBehind(disk, descriptor, dropsBehind) : null;
  }

  read(into: Uint8Array, position: number, done: ReadCallback, client = this.client): void {
    this.submit(
      'read',
      client,
      into.length,
      (respond) => readFully(this.calls, this.descriptor, into, position, respond),
      done,
    );
  }

  readCached(into: Uint8Array, position: number): number {
    const { scheduler, context } = this.disk;
    return scheduler.isStuck ? 0 : Math.max(0, context.calls.readCached(this.descriptor, into, position));
  }

  advise(advice: PageCacheAdvice, position: number, lengthBytes: number, client = this.client): Promise<void> {
    return new Promise((resolve) => {
      if (lengthBytes <= 0) return resolve();
      const isPrefetch = advice === 'prefetch';
      const start = this.disk.startOf([[isPrefetch ? PREFETCH : EVICT, this.descriptor, position, lengthBytes]]);
      this.submit(isPrefetch ? 'read' : 'write', client, isPrefetch ? lengthBytes : 0, start, () => resolve());
    });
  }

  /** The data of a replica is written together with its checksums, and only such a write preallocates space. */
  write(
    pieces: readonly Uint8Array[],
    position: number,
    done: WriteCallback,
    next?: SecondFileWrite,
    client = this.client,
  ): void {
    const { descriptor, writeBehind } = this;
    const steps: SystemCallStep[] = [
      [WRITE, descriptor, position, next === undefined ? 0 : PREALLOCATION_BYTES, pieces],
    ];
    if (next !== undefined) steps.push([WRITE, next.descriptor, next.position, 0, next.pieces]);
    let bytes = 0;
    for (const { length } of pieces) bytes += length;
    const written: WriteCallback = (error) => {
      if (error === null) writeBehind?.written(position, bytes, client);
      done(error ?? writeBehind?.failure ?? null);
    };
    const submit = () => this.submit('write', client, bytes, this.disk.startOf(steps), written);
    if (writeBehind === null) submit();
    else writeBehind.admit(submit);
  }

  sync(done: WriteCallback, client = this.client): void {
    const { writeBehind } = this;
    const synced: WriteCallback = (error) => {
      if (error !== null || writeBehind === null) done(error);
      else writeBehind.whenSettled(() => done(writeBehind.failure));
    };
    this.submit<void>('sync', client, 0, (respond) => this.calls.fdatasync(this.descriptor, respond), synced);
  }

  truncate(lengthBytes: number): Promise<void> {
    return this.runMetadata((respond) => this.calls.ftruncate(this.descriptor, lengthBytes, respond));
  }

  async sizeBytes(): Promise<number> {
    return (await this.runMetadata<FileStatus>((respond) => this.calls.fstat(this.descriptor, respond))).size;
  }

  idle(): Promise<void> {
    return new Promise((resolve) => this.whenIdle(resolve));
  }

  /**
   * Closes the file. A writer waits until its last write has returned, because the file must not be reused before then.
   * A reader does not wait. If the disk has failed, the file stays open until the process exits.
   */
  async close(): Promise<void> {
    const { disk, descriptor, use, writeBehind } = this;
    if (use === 'read') return this.whenIdle(() => disk.closeLater(descriptor));
    await writeBehind?.close();
    await this.idle();
    if (disk.scheduler.failure !== null) return;
    if (use === 'write') await this.runMetadata(disk.startOf([[CLOSE, descriptor]]));
    if (writeBehind?.failure) throw writeBehind.failure;
  }

  private get calls(): FileCalls {
    return this.disk.context.fileCalls;
  }

  private whenIdle(action: () => void): void {
    if (this.requests === 0) action();
    else this.onIdle = action;
  }

  /** Submits a transfer. A buffered write needs no disk access, so it does not yield to clients. */
  private submit<T>(
    foreground: IoClass,
    client: string,
    bytes: number,
    start: (respond: IoCallback<T>) => void,
    done: IoCallback<T>,
  ): void {
    const { scheduler, context } = this.disk;
    const ioClass = client === BACKGROUND_IO_CLIENT && foreground !== 'write' ? 'background' : foreground;
    const { onComplete } = this;
    this.requests++;
    scheduler.submit({ ioClass, client, bytes, failsOnStall: context.isServing, start, done, onComplete });
  }

  private runMetadata<T = void>(start: (respond: IoCallback<T>) => void): Promise<T> {
    const failsOnStall = this.use === 'read' && this.disk.context.isServing;
    return this.disk.run({ ioClass: 'metadata', client: this.client, bytes: 0, failsOnStall, start });
  }

  private readonly onComplete = (): void => {
    const { onIdle } = this;
    if (--this.requests > 0) return;
    this.onIdle = null;
    onIdle?.();
  };
}

/** Reads until `into` is full or the file ends. */
function readFully(calls: FileCalls, descriptor: number, into: Uint8Array, position: number, done: ReadCallback): void {
  calls.read(descriptor, into, position, (error, count) => {
    if (error !== null) done(error, 0);
    else if (count === into.length || count === 0) done(null, count);
    else
      readFully(calls, descriptor, into.subarray(count), position + count, (later, rest) => done(later, count + rest));
  });
}
