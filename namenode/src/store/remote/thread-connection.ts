import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from 'node:worker_threads';
import type { Logger } from '@rfs/base/log';
import type { Commit, Connection, Query, QueryResult } from './connection.js';
import type { EngineSettings, RemoteLocation } from './engine.js';

/** What the thread is started with. It posts the answers to blocking reads to `port`, and counts them in `answered`. */
export interface ThreadStart extends EngineSettings {
  readonly port: MessagePort;
  readonly answered: Int32Array;
}

/** A read with `waitMs` is a blocking one. */
export type ToThread =
  | { readonly id: number; readonly query: Query; readonly waitMs?: number }
  | { readonly id: number; readonly commit: Commit };

/** A text is the message of an error. */
export interface Answer {
  readonly id: number;
  readonly result: QueryResult | boolean | string;
}

export type FromThread = Answer | { readonly warning: Parameters<Logger['warn']> };

/** Runs the engine in a thread of its own. So this thread can block on a read, and does not parse the engine's protocol. */
export class ThreadConnection implements Connection {
  private readonly worker: Worker;
  private readonly port: MessagePort;
  private readonly answered = new Int32Array(new SharedArrayBuffer(4));
  private readonly waiting = new Map<number, (result: never) => void>();
  private lastId = 0;

  /** @param fatal called if the thread ends by an error */
  constructor({ thread, ...settings }: RemoteLocation, log: Pick<Logger, 'warn'>, fatal: (error: Error) => void) {
    const { port1, port2 } = new MessageChannel();
    const workerData: ThreadStart = { ...settings, port: port2, answered: this.answered };
    this.port = port1;
    this.worker = new Worker(new URL(thread), { workerData, transferList: [port2] });
    this.worker.on('error', fatal);
    this.worker.on('message', (message: FromThread) => {
      if ('warning' in message) return log.warn(...message.warning);
      const { id, result } = message;
      const done = this.waiting.get(id);
      this.waiting.delete(id);
      done?.((typeof result === 'string' ? new Error(result) : result) as never);
    });
  }

  read(query: Query, done: (result: QueryResult | Error) => void): void {
    this.waiting.set(++this.lastId, done);
    this.send({ id: this.lastId, query });
  }

  commit(commit: Commit, done: (isCommitted: boolean | Error) => void): void {
    this.waiting.set(++this.lastId, done);
    this.send({ id: this.lastId, commit });
  }

  readSync(query: Query, waitMs: number): QueryResult | Error {
    const id = ++this.lastId;
    this.send({ id, query, waitMs });
    for (;;) {
      const count = Atomics.load(this.answered, 0);
      // Answers to earlier reads, which came too late, are dropped.
      const answer: Answer | undefined = receiveMessageOnPort(this.port)?.message;
      if (answer?.id === id) {
        return typeof answer.result === 'string' ? new Error(answer.result) : (answer.result as QueryResult);
      }
      if (answer === undefined && Atomics.wait(this.answered, 0, count, waitMs) === 'timed-out') {
        return new Error(`no answer within ${waitMs} ms`);
      }
    }
  }

  /** Ends the thread and its sockets. Running calls are never answered. */
  async close(): Promise<void> {
    this.waiting.clear();
    this.port.close();
    await this.worker.terminate();
  }

  private send(message: ToThread): void {
    this.worker.postMessage(message);
  }
}
