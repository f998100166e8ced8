import { MessageChannel, type MessagePort, receiveMessageOnPort } from 'node:worker_threads';
import type { Logger } from '@rfs/base/log';
import type { Child } from '@rfs/base/threads';
import { startThread } from '@rfs/base/threads';
import type { Commit, Connection, Query, QueryResult } from './connection.js';
import type { EngineSettings, RemoteLocation } from './engine.js';

/** What the thread is started with. It posts the results of blocking reads to `port`, and counts them in `answered`. */
export interface ThreadStart extends EngineSettings {
  readonly port: MessagePort;
  readonly answered: Int32Array;
}

/** The methods of the thread. See `serveEngine`. */
export interface EngineThread {
  read(query: Query): Promise<QueryResult>;
  commit(commit: Commit): Promise<boolean>;
  /** Retries for `waitMs`, and posts a `BlockingResult`. */
  readBlocking(id: number, query: Query, waitMs: number): Promise<void>;
}

/** A string is the message of an error. */
export interface BlockingResult {
  readonly id: number;
  readonly result: QueryResult | string;
}

/**
 * Runs the engine in a worker thread, so that the calling thread can block on a read and need not parse the engine's
 * protocol.
 */
export class ThreadConnection implements Connection {
  private readonly thread: Child<EngineThread>;
  private readonly port: MessagePort;
  private readonly answered = new Int32Array(new SharedArrayBuffer(4));
  private isClosed = false;
  private lastId = 0;

  /** @param fatal called if the thread exits with an error */
  constructor({ thread, ...settings }: RemoteLocation, log: Pick<Logger, 'warn'>, fatal: (error: Error) => void) {
    const { port1, port2 } = new MessageChannel();
    const workerData: ThreadStart = { ...settings, port: port2, answered: this.answered };
    this.port = port1;
    this.thread = startThread(new URL(thread), log, { workerData, transferList: [port2] });
    void this.thread.exited.then(
      (cause) => this.isClosed || fatal(new Error(`the thread of the store has failed: ${cause}`)),
    );
  }

  read(query: Query, done: (result: QueryResult | Error) => void): void {
    this.deliver(this.thread.channel.call('read', query), done);
  }

  commit(commit: Commit, done: (isCommitted: boolean | Error) => void): void {
    this.deliver(this.thread.channel.call('commit', commit), done);
  }

  readSync(query: Query, waitMs: number): QueryResult | Error {
    const id = ++this.lastId;
    this.thread.channel.notify('readBlocking', id, query, waitMs);
    for (;;) {
      const count = Atomics.load(this.answered, 0);
      // Results of earlier reads, which came too late, are dropped.
      const response: BlockingResult | undefined = receiveMessageOnPort(this.port)?.message;
      if (response?.id === id) {
        return typeof response.result === 'string' ? new Error(response.result) : response.result;
      }
      if (response === undefined && Atomics.wait(this.answered, 0, count, waitMs) === 'timed-out') {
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
