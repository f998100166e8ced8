import { MessageChannel, type MessagePort, receiveMessageOnPort } from 'node:worker_threads';
import type { Logger } from '@rfs/base/log';
import type { ChildThreadOrProcess } from '@rfs/base/threads';
import { startThread } from '@rfs/base/threads';
import type {
  RemoteStoreCommit,
  RemoteStoreConnection,
  RemoteStoreQuery,
  RemoteStoreQueryResult,
} from './connection.js';
import type { RemoteStoreConnectOptions, RemoteStoreEngineSettings } from './engine.js';

/** What the thread is started with. It posts the results of blocking reads to `port`, and counts them in `responseCount`. */
export interface RemoteStoreWorkerData extends RemoteStoreEngineSettings {
  readonly port: MessagePort;
  readonly responseCount: Int32Array;
}

/** The methods of the thread. See `serveEngineInWorker`. */
export interface RemoteStoreWorkerMethods {
  read(query: RemoteStoreQuery): Promise<RemoteStoreQueryResult>;
  commit(commit: RemoteStoreCommit): Promise<boolean>;
  /** Retries for `waitMs`, and posts a `BlockingReadResult`. */
  readBlocking(id: number, query: RemoteStoreQuery, waitMs: number): Promise<void>;
}

/** A string is the message of an error. */
export interface BlockingReadResult {
  readonly id: number;
  readonly result: RemoteStoreQueryResult | string;
}

/**
 * Runs the engine in a worker thread, so that the calling thread can block on a read and need not parse the engine's
 * protocol.
 */
export class WorkerStoreConnection implements RemoteStoreConnection {
  private readonly thread: ChildThreadOrProcess<RemoteStoreWorkerMethods>;
  private readonly port: MessagePort;
  private readonly responseCount = new Int32Array(new SharedArrayBuffer(4));
  private isClosed = false;
  private lastId = 0;

  /** @param fatal called if the thread exits with an error */
  constructor(
    { thread, ...settings }: RemoteStoreConnectOptions,
    log: Pick<Logger, 'warn'>,
    fatal: (error: Error) => void,
  ) {
    const { port1, port2 } = new MessageChannel();
    const workerData: RemoteStoreWorkerData = { ...settings, port: port2, responseCount: this.responseCount };
    this.port = port1;
    this.thread = startThread(new URL(thread), log, { workerData, transferList: [port2] });
    void this.thread.exited.then(
      (cause) => this.isClosed || fatal(new Error(`the thread of the store has failed: ${cause}`)),
    );
  }

  read(query: RemoteStoreQuery, done: (result: RemoteStoreQueryResult | Error) => void): void {
    this.deliver(this.thread.channel.call('read', query), done);
  }

  commit(commit: RemoteStoreCommit, done: (isCommitted: boolean | Error) => void): void {
    this.deliver(this.thread.channel.call('commit', commit), done);
  }

  readSync(query: RemoteStoreQuery, waitMs: number): RemoteStoreQueryResult | Error {
    const id = ++this.lastId;
    this.thread.channel.notify('readBlocking', id, query, waitMs);
    for (;;) {
      const count = Atomics.load(this.responseCount, 0);
      // Results of earlier reads, which came too late, are dropped.
      const response: BlockingReadResult | undefined = receiveMessageOnPort(this.port)?.message;
      if (response?.id === id) {
        return typeof response.result === 'string' ? new Error(response.result) : response.result;
      }
      if (response === undefined && Atomics.wait(this.responseCount, 0, count, waitMs) === 'timed-out') {
        return new Error(`no response within ${waitMs} ms`);
      }
    }
  }

  /** Terminates the thread and its sockets. Running calls never complete. */
  async close(): Promise<void> {
    this.isClosed = true;
    this.port.close();
    this.thread.kill();
    await this.thread.exited;
  }

  private deliver<Result>(call: Promise<Result>, done: (result: Result | Error) => void): void {
    void call.catch((error: Error) => error).then((result) => this.isClosed || done(result));
  }
}
