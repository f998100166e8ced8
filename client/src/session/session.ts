import { posix } from 'node:path';
import { hdfsAuthority, withoutDefaultRpcPort } from '@rfs/base/address';
import type { Timer } from '@rfs/base/env';
import { systemClock } from '@rfs/base/system';
import type { DfsClient } from '@rfs/client/dfs';
import type { Abortable } from '../api/index.js';
import { onAbort, raceWithAbort, throwIfAborted } from './abort.js';
import { checkOptions, checkPath } from './arguments.js';
import { ErrnoRefusal, type ErrorCallInfo, fileNotFoundError, toUserError } from './errors.js';

/** How long `close` and process exit wait for the namenode to release the lease of a failed writer. */
const RELEASE_WAIT_MS = 5000;

/**
 * The calls and open writers of one FileSystem. No socket or timer of its DfsClient keeps the process alive; a running call
 * does. So an idle program ends without `close`, and the files that it has left open for writing are completed first.
 */
export class Session {
  /** The sessions with open writers. They share one listener, because Node.js warns of more than ten. */
  private static readonly writing = new Set<Session>();

  readonly url: string;
  /** By inode id, the functions that flush a writer's buffered bytes for a reader of this session. */
  readonly unflushed = new Map<number, () => Promise<void>>();
  private readonly authority: string;
  private readonly client: DfsClient;
  private readonly running = new Set<Promise<unknown>>();
  private keepAlive: Timer | undefined;
  /** For each open writer, the function that completes its file. */
  private readonly writers = new Set<() => Promise<void>>();
  private readonly closer = new AbortController();
  private closing: Promise<void> | undefined;

  /** @param client must have `unref` and `unrefClock` */
  constructor(client: DfsClient, authority: string) {
    this.client = client;
    this.authority = authority;
    this.url = `hdfs://${authority}`;
  }

  /** Aborts when `close` is called. */
  get closed(): AbortSignal {
    return this.closer.signal;
  }

  /** The absolute and normalized form of a user's path. A relative one begins at `base`. */
  resolve(path: string, base = this.client.homeDirectory): string {
    checkPath('path', path);
    if (path === '') throw fileNotFoundError();
    const authority = hdfsAuthority(path);
    if (authority !== undefined && withoutDefaultRpcPort(authority) === withoutDefaultRpcPort(this.authority))
      return posix.resolve('/', path.slice(`hdfs://${authority}/`.length));
    if (path.startsWith('hdfs:///')) return posix.resolve(path.slice('hdfs://'.length));
    if (/^[a-z][a-z\d+.-]*:\//i.test(path)) throw new ErrnoRefusal('EXDEV', `this client is connected to ${this.url}`);
    return posix.resolve(base, path);
  }

  /** The client for a stream or a listing, which outlives its first call. `signal` cancels its requests. */
  clientFor(signal: AbortSignal | undefined): DfsClient {
    return signal === undefined ? this.client : this.client.withSignal(signal);
  }

  /** Like `run`, for a call with one path and no other option than `signal`. `work` gets the absolute path. */
  async call<T>(
    syscall: string,
    path: string,
    options: Abortable | undefined,
    work: (path: string, client: DfsClient) => Promise<T>,
  ): Promise<T> {
    return this.run({ syscall, path }, checkOptions(options).signal, (client) => work(this.resolve(path), client));
  }

  /**
   * Like `track`, for a new call of the user. After `close` it fails with EBADF. If `signal` aborts while `work` runs, its client
   * sends no more requests. A later abort does not affect the files that it has opened.
   */
  run<T>(call: ErrorCallInfo, signal: AbortSignal | undefined, work: (client: DfsClient) => Promise<T>): Promise<T> {
    return this.track(call, signal, async () => {
      if (this.closed.aborted) throw new ErrnoRefusal('EBADF', 'the file system is closed');
      if (signal === undefined) return work(this.client);
      const cancel = new AbortController();
      const forget = onAbort(signal, () => cancel.abort(signal.reason));
      try {
        return await work(this.client.withSignal(cancel.signal));
      } finally {
        forget();
      }
    });
  }

  /**
   * Runs `work`, and converts its failure into an HdfsError. Process exit and `close` wait for it, but only until
   * `signal` aborts, because the cluster may be unresponsive.
   */
  async track<T>(call: ErrorCallInfo, signal: AbortSignal | undefined, work: () => Promise<T>): Promise<T> {
    throwIfAborted(signal);
    const result = signal === undefined ? work() : raceWithAbort(work(), signal);
    this.running.add(result);
    this.keepAlive ??= systemClock.setTimer(Number.MAX_SAFE_INTEGER, () => undefined);
    try {
      return await result;
    } catch (error) {
      throw toUserError(error, call);
    } finally {
      this.running.delete(result);
      if (this.running.size === 0) {
        this.keepAlive?.cancel();
        this.keepAlive = undefined;
      }
    }
  }

  /**
   * Makes process exit and `close` wait for a lease to be released, with a timeout because the cluster may be
   * unresponsive. If the release fails, the lease expires.
   */
  waitForRelease(path: string, released: Promise<unknown>): void {
    const waiting = this.track({ syscall: 'close', path }, AbortSignal.timeout(RELEASE_WAIT_MS), () => released);
    void Promise.allSettled([waiting]);
  }

  /** Iterates over `source`. Each step is a separate call, so an abandoned loop does not block `close`. */
  async *iterate<T>(
    call: ErrorCallInfo,
    signal: AbortSignal | undefined,
    source: AsyncGenerator<T, void>,
  ): AsyncGenerator<T, void> {
    try {
      for (;;) {
        const next = await this.run(call, signal, () => source.next());
        if (next.done) return;
        yield next.value;
      }
    } finally {
      // After an abort, this waits for the step that still runs.
      void source.return();
    }
  }

  /**
   * Registers `complete` to be called at `close` or before the process exits. Returns a function that unregisters it.
   */
  addWriter(complete: () => Promise<void>): () => void {
    const { writing } = Session;
    if (writing.size === 0) process.on('beforeExit', Session.completeAll);
    writing.add(this);
    this.writers.add(complete);
    return () => {
      this.writers.delete(complete);
      if (this.writers.size === 0) writing.delete(this);
      if (writing.size === 0) process.off('beforeExit', Session.completeAll);
    };
  }

  /** See FileSystem.close. */
  close(): Promise<void> {
    this.closer.abort();
    this.closing ??= this.completeWriters().finally(() => this.client.close());
    return this.closing;
  }

  /** Completes all open files before exit. A failure is an unhandled rejection, so the exit code is not 0. */
  private static completeAll(): void {
    for (const session of Session.writing) void session.completeWriters();
  }

  private async completeWriters(): Promise<void> {
    await Promise.allSettled(this.running);
    const failures: unknown[] = [];
    // A stream of a handle is newer than the handle, and must end first.
    for (const complete of [...this.writers].reverse()) await complete().catch((error) => failures.push(error));
    await Promise.allSettled(this.running);
    if (failures.length > 0) throw failures[0];
  }
}
