import { Worker } from 'node:worker_threads';
import { Failure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import type { BackupPageProto } from '../../generated/backup.js';
import type { StoreLocation } from '../../store/index.js';
import type { StateReader, StoredState } from './state-reader.js';

/** The thread answers `pin` and `from` in their order. */
export type ToReaderThread =
  | { readonly pin: true }
  | { readonly from: Uint8Array | undefined }
  | { readonly close: true };
export type FromReaderThread =
  | { readonly answer: StoredState | BackupPageProto }
  | { readonly refused: { readonly code: string; readonly message: string } };

const THREAD = new URL('./backup-thread.js', import.meta.url);

/** A reader with a thread of its own, which reads what is durable of the store. The event loop only passes pages on. */
export class ThreadReader implements StateReader {
  private readonly whenDurable: (done: (error: Error | null) => void) => void;
  private readonly worker: Worker;
  private readonly waiting: ((answer: never) => void)[] = [];
  /** Why the thread answers no more. */
  private end: Failure | undefined;

  /** @param location the directory of the store, or else where the remote store is */
  constructor(location: StoreLocation, whenDurable: ThreadReader['whenDurable']) {
    this.whenDurable = whenDurable;
    this.worker = new Worker(THREAD, { workerData: location });
    this.worker.on('message', (message: FromReaderThread) => {
      const answer = 'answer' in message ? message.answer : new Failure(message.refused.code, message.refused.message);
      this.waiting.shift()?.(answer as never);
    });
    this.worker.on('error', (error) => this.fail(error.message));
    this.worker.on('exit', () => this.fail('its thread has ended'));
  }

  pin(done: (state: StoredState | Failure) => void): void {
    this.whenDurable((error) => (error === null ? this.ask({ pin: true }, done) : done(unreadable(error.message))));
  }

  page(from: Uint8Array | undefined, done: (page: BackupPageProto | Failure) => void): void {
    this.ask({ from: from && Uint8Array.from(from) }, done);
  }

  close(): void {
    this.worker.postMessage({ close: true } satisfies ToReaderThread);
  }

  private ask<Answer>(message: ToReaderThread, done: (answer: Answer | Failure) => void): void {
    if (this.end !== undefined) done(this.end);
    else {
      this.waiting.push(done);
      this.worker.postMessage(message);
    }
  }

  private fail(cause: string): void {
    this.end ??= unreadable(cause);
    for (const done of this.waiting.splice(0)) done(this.end as never);
  }
}

function unreadable(cause: string): Failure {
  return failure('IOException', `The store cannot be read for a backup: ${cause}`);
}
