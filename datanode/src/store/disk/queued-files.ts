import { pushAll } from '@rfs/base/collections';
import type { Clock } from '@rfs/base/env';
import type { HistogramSeries } from '@rfs/base/metrics';
import { type CallTimeout, DiskCall, type DiskResult } from './disk-call.js';
import { DiskQueue, type DiskTimeouts, newSharedDisk, type SharedDisk } from './disk-queue.js';
import {
  BACKGROUND,
  type BlockFile,
  type FileStats,
  type FileSystem,
  type NextWrite,
  type OpenMode,
  type Step,
  type WriteDone,
} from './files.js';
import { isOutOfFiles } from './shortage.js';
import { closing, inOrder } from './steps.js';

/** The latencies of replica writes and syncs in seconds, including the time in the disk's queue. */
export interface DiskLatencies {
  readonly write: HistogramSeries;
  readonly sync: HistogramSeries;
}

export interface QueuedFilesOptions {
  readonly latencies: DiskLatencies;
  readonly files: FileSystem;
  readonly clock: Clock;

  readonly timeouts: DiskTimeouts;
  /** Called when this thread is the first to find that a disk has stalled. */
  readonly onStall?: (directory: string) => void;
  /** The number of threads that the process has for disk calls and everything else. */
  readonly threads: number;
  /** The number of workers, and which thread this is: 0 for the main one, and from 1 on for workers. */
  readonly workers: number;
  readonly thread: number;
}

/** Wraps the callback of a call that begins now, so that its time is recorded. */
type Timed = (kind: keyof DiskLatencies, done: WriteDone) => WriteDone;

/** What a file needs of the {@link QueuedFiles} that it belongs to. */
interface FileOwner {
  readonly timed: Timed;
  transferTimeouts(): CallTimeout;
  /** Closes a reader's file, in one disk call with the others that are closed in this event-loop iteration. */
  closeLater(queue: DiskQueue, file: BlockFile): void;
}

/** Higher concurrency does not make a disk faster. */
const MAX_THREADS_PER_DISK = 16;
/** One in this many threads is not used for disks, because other tasks such as name lookups need threads too. */
const THREADS_PER_SPARE = 16;
/**
 * The number of files in one call. It is small enough that a disk that must seek for each file does not seem stalled.
 */
const STATS_AT_ONCE = 64;
/** When the process has no file descriptors left, a call is repeated this many times, for 2 s in total. */
const OUT_OF_FILES_TRIES = 20;
const OUT_OF_FILES_PAUSE_MS = 100;
/** Metadata operations such as open and rename count as one client, so that they do not queue behind data transfers. */
const METADATA = '/metadata';

/**
 * The file system of this machine, with a separate queue for each disk. So a hanging disk does not block anything else.
 */
export class QueuedFiles implements FileSystem {
  readonly endOfIteration: FileSystem['endOfIteration'];
  readonly bootId: FileSystem['bootId'];
  readonly descriptorLimit: FileSystem['descriptorLimit'];
  /** Called when a disk is added to {@link disks}. */
  onDiskAdded: (() => void) | null = null;
  private readonly options: QueuedFilesOptions;
  private readonly files: FileSystem;
  private readonly clock: Clock;
  /** The queue of a removed disk is kept, because it may still hold calls. */
  private readonly queues: DiskQueue[] = [];
  /** The files that will be closed together when the current event-loop iteration ends, for each disk. */
  private readonly unclosed = new Map<DiskQueue, BlockFile[]>();
  /** Whether reads and writes wait for a stalled disk. They do during startup, when no client is waiting for them. */
  private transferTimeouts: CallTimeout = 'waits';

  constructor(options: QueuedFilesOptions) {
    const { files } = options;
    this.options = options;
    this.files = files;
    this.clock = options.clock;
    this.endOfIteration = files.endOfIteration;
    this.bootId = files.bootId;
    this.descriptorLimit = files.descriptorLimit;
  }

  /** All disks, in the order in which they were added. */
  get disks(): SharedDisk[] {
    return this.queues.map(({ disk }) => disk);
  }

  /** Only the main thread adds disks. */
  addDisk(directory: string): void {
    const { queues } = this;
    const { threads, workers } = this.options;
    if (queues.some((queue) => queue.disk.directory === directory && queue.failure === null)) return;
    this.follow([...this.disks, newSharedDisk(directory, workers)]);
    const each = Math.floor((threads - Math.ceil(threads / THREADS_PER_SPARE)) / queues.length);
    for (const queue of queues) queue.limit = Math.max(1, Math.min(MAX_THREADS_PER_DISK, each));
    this.onDiskAdded?.();
  }

  /** Creates queues for the disks that were added to the main thread's {@link disks}. */
  follow(disks: readonly SharedDisk[]): void {
    const { thread, clock, timeouts, onStall } = this.options;
    for (const disk of disks.slice(this.queues.length))
      this.queues.push(new DiskQueue(disk, thread, clock, timeouts, onStall));
  }

  /** Routes the calls on a file that another thread has opened for writing through the queue of the disk of `path`. */
  adopt(path: string, file: BlockFile): BlockFile {
    return new QueuedFile(this.queueOf(path), file, false, this.owner);
  }

  /** True while a thread waits for a disk that may never respond. Such a process cannot exit normally. */
  get isStuck(): boolean {
    return this.queues.some((queue) => queue.isStuck);
  }

  /** True while a disk call of this thread is running. */
  get isBusy(): boolean {
    return this.queues.some((queue) => queue.isBusy);
  }

  /** Must be called when startup is complete. */
  serve(): void {
    this.transferTimeouts = 'leaves';
  }

  /** Stops the timers, so that the process can exit. */
  stop(): void {
    for (const queue of this.queues) queue.stop();
  }

  isResponsive(directory: string): boolean {
    return this.queueOf(directory).stall === null;
  }

  async open(path: string, mode: OpenMode): Promise<BlockFile> {
    return (await this.inOrder([{ kind: 'open', path, mode }]))[0]!;
  }

  /** Files that are opened together must have the same mode. No operation may be running on a file that is closed. */
  async inOrder(steps: readonly Step[]): Promise<BlockFile[]> {
    const [first] = steps;
    if (first === undefined) return [];
    const queue =
      first.kind === 'close'
        ? (first.file as QueuedFile).queue
        : this.queueOf(first.kind === 'open' ? first.path : first.from);
    const isReader = first.kind === 'open' && first.mode === 'read';
    const own = steps.map((step) => (step.kind === 'close' ? { ...step, file: (step.file as QueuedFile).file } : step));
    const opened = await this.runIn(queue, () => inOrder(this.files, own), isReader ? this.transferTimeouts : 'waits');
    return opened.map((file) => new QueuedFile(queue, file, isReader, this.owner));
  }

  private readonly owner: FileOwner = {
    transferTimeouts: () => this.transferTimeouts,
    timed: (kind, done) => {
      const beganMs = this.clock.monotonicMs();
      return (error) => {
        this.options.latencies[kind].observe((this.clock.monotonicMs() - beganMs) / 1000);
        done(error);
      };
    },
    closeLater: (queue, file) => {
      const waiting = this.unclosed.get(queue);
      if (waiting !== undefined) {
        waiting.push(file);
        return;
      }
      const all = [file];
      this.unclosed.set(queue, all);
      this.endOfIteration(() => {
        this.unclosed.delete(queue);
        // Closing a file that was only read cannot lose data.
        enter(queue, () => inOrder(this.files, closing(all)), 'waits').catch(() => undefined);
      });
    },
  };

  list(directory: string): Promise<string[]> {
    return this.run(directory, () => this.files.list(directory));
  }

  makeDirectory(directory: string, mode?: number): Promise<void> {
    return this.run(directory, () => this.files.makeDirectory(directory, mode));
  }

  rename(from: string, to: string): Promise<void> {
    return this.run(from, () => this.files.rename(from, to));
  }

  remove(path: string): Promise<boolean> {
    return this.run(path, () => this.files.remove(path));
  }

  removeTree(directory: string): Promise<void> {
    return this.run(directory, () => this.files.removeTree(directory));
  }

  sizeBytes(path: string): Promise<number | null> {
    return this.run(path, () => this.files.sizeBytes(path));
  }

  async stats(paths: readonly string[]): Promise<(FileStats | null)[]> {
    const found: (FileStats | null)[] = [];
    while (found.length < paths.length) {
      const some = paths.slice(found.length, found.length + STATS_AT_ONCE);
      pushAll(found, await this.run(some[0]!, () => this.files.stats(some)));
    }
    return found;
  }

  linkCount(path: string): Promise<number> {
    return this.run(path, () => this.files.linkCount(path));
  }

  fileId(path: string): Promise<string | null> {
    return this.run(path, () => this.files.fileId(path));
  }

  link(from: string, to: string): Promise<void> {
    return this.run(from, () => this.files.link(from, to));
  }

  copy(from: string, to: string): Promise<void> {
    return this.run(from, () => this.files.copy(from, to));
  }

  setSticky(path: string): Promise<void> {
    return this.run(path, () => this.files.setSticky(path));
  }

  isSticky(path: string): Promise<boolean> {
    return this.run(path, () => this.files.isSticky(path));
  }

  readAll(path: string): Promise<Buffer | null> {
    return this.run(path, () => this.files.readAll(path));
  }

  replace(path: string, content: Uint8Array | string): Promise<void> {
    return this.run(path, () => this.files.replace(path, content));
  }

  syncDirectory(directory: string): Promise<void> {
    return this.run(directory, () => this.files.syncDirectory(directory));
  }

  space(directory: string): ReturnType<FileSystem['space']> {
    return this.run(directory, () => this.files.space(directory));
  }

  async lock(path: string): ReturnType<FileSystem['lock']> {
    const queue = this.queueOf(path);
    const lock = await this.run(path, () => this.files.lock(path));
    // If the disk has failed, its lock is released when the process exits.
    return { release: async () => void (queue.failure ?? (await this.run(path, () => lock.release()))) };
  }

  /** The queue of the disk that contains `path`. This includes the data directory itself. */
  private queueOf(path: string): DiskQueue {
    let found: DiskQueue | undefined;
    for (const queue of this.queues) {
      const { directory } = queue.disk;
      if (!path.startsWith(directory) || (path.length > directory.length && path[directory.length] !== '/')) continue;
      // One disk may be mounted below the directory of another, or have replaced another.
      if (found === undefined || found.disk.directory.length <= directory.length) found = queue;
    }
    if (found === undefined) throw new Error(`${path} is not in any of the data directories`);
    return found;
  }

  private async run<T>(path: string, request: () => Promise<T>): Promise<T> {
    return this.runIn(this.queueOf(path), request, 'waits');
  }

  /** Queues a disk call. Retries it for a limited time if the process has run out of file descriptors. */
  private async runIn<T>(queue: DiskQueue, request: () => Promise<T>, timeouts: CallTimeout): Promise<T> {
    for (let tries = 1; ; tries++) {
      try {
        return await enter(queue, request, timeouts);
      } catch (error) {
        if (!isOutOfFiles(error) || tries === OUT_OF_FILES_TRIES) throw error;
        await new Promise<void>((resolve) => this.clock.setTimer(OUT_OF_FILES_PAUSE_MS, resolve));
      }
    }
  }
}

class QueuedFile implements BlockFile {
  readonly queue: DiskQueue;
  readonly file: BlockFile;
  private readonly isReader: boolean;
  private readonly owner: FileOwner;
  /** The number of system calls that are still running, even if their callers already got an error. */
  private calls = 0;
  private idle: (() => void) | null = null;

  constructor(queue: DiskQueue, file: BlockFile, isReader: boolean, owner: FileOwner) {
    this.owner = owner;
    this.queue = queue;
    this.file = file;
    this.isReader = isReader;
  }

  get descriptor(): number {
    return this.file.descriptor;
  }

  get openedBytes(): number | undefined {
    return this.file.openedBytes;
  }

  read(into: Uint8Array, position: number, done: DiskResult<number>, client?: string): void {
    this.enter((response) => this.file.read(into, position, response), done, client);
  }

  readCached(into: Uint8Array, position: number): number {
    return this.queue.isStuck ? 0 : this.file.readCached(into, position);
  }

  write(pieces: readonly Uint8Array[], position: number, done: WriteDone, next?: NextWrite, client?: string): void {
    this.enter(
      (response: DiskResult<void>) => this.file.write(pieces, position, response, next),
      this.owner.timed('write', done),
      client,
    );
  }

  sync(done: WriteDone, client?: string): void {
    this.enter((response: DiskResult<void>) => this.file.sync(response), this.owner.timed('sync', done), client);
  }

  truncate(lengthBytes: number): Promise<void> {
    return enter(this.queue, () => this.file.truncate(lengthBytes), 'waits');
  }

  sizeBytes(): Promise<number> {
    return enter(this.queue, () => this.file.sizeBytes(), this.isReader ? this.owner.transferTimeouts() : 'waits');
  }

  /**
   * Closes the file. A writer waits until its last write has returned, because the file must not be reused before then.
   * A reader does not wait. If the disk has failed, the file stays open until the process exits.
   */
  async close(): Promise<void> {
    const closed = this.closeIdle();
    if (!this.isReader) await closed;
  }

  private async closeIdle(): Promise<void> {
    if (this.calls > 0) {
      await new Promise<void>((resolve) => {
        this.idle = resolve;
      });
    }
    if (this.queue.failure !== null) return;
    if (this.isReader) this.owner.closeLater(this.queue, this.file);
    else await enter(this.queue, () => this.file.close(), 'waits');
  }

  private enter<T>(request: (response: DiskResult<T>) => void, done: DiskResult<T>, client = BACKGROUND): void {
    this.calls++;
    this.queue.enter(
      new DiskCall<T>(client, this.owner.transferTimeouts(), request, done, this.over) as DiskCall<unknown>,
    );
  }

  private readonly over = (): void => {
    this.calls--;
    if (this.calls === 0) this.idle?.();
  };
}

function enter<T>(queue: DiskQueue, request: () => Promise<T>, timeouts: CallTimeout): Promise<T> {
  return new Promise((resolve, reject) => {
    const call = new DiskCall<T>(
      METADATA,
      timeouts,
      (respond) => {
        request().then(
          (value) => respond(null, value),
          (error: Error) => respond(error, undefined as T),
        );
      },
      (error, value) => (error === null ? resolve(value) : reject(error)),
      () => undefined,
    );
    queue.enter(call as DiskCall<unknown>);
  });
}
