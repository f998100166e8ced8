import type { Failure } from '@rfs/base/failure';
import { FailureError } from '@rfs/base/failure';
import type { ChildThreadOrProcess } from '@rfs/base/threads';
import { startThread } from '@rfs/base/threads';
import { failure } from '@rfs/protocol/exceptions';
import type { BackupStateReader, StoredStateMetadata } from '../federation/index.js';
import type { BackupPageProto } from '../generated/backup.js';
import type { StoreLocation } from '../store/index.js';

/** The methods of backup-thread.ts. */
export interface BackupWorkerMethods {
  pin(): Promise<StoredStateMetadata | Failure>;
  page(from: Uint8Array | undefined): Promise<BackupPageProto | Failure>;
  release(): void;
}

const THREAD = new URL('./backup-thread.js', import.meta.url);

/** Reads the durable state of the store in a worker thread. The event loop only forwards the pages. */
export class WorkerBackupReader implements BackupStateReader {
  private readonly whenDurable: (done: (error: Error | null) => void) => void;
  private readonly refusalOf: (error: Error) => Failure;
  private readonly thread: ChildThreadOrProcess<BackupWorkerMethods>;

  /** @param report receives the errors of the thread, among them the damage that it finds */
  constructor(
    location: StoreLocation,
    whenDurable: WorkerBackupReader['whenDurable'],
    report: (error: Error, location: StoreLocation) => void,
  ) {
    this.refusalOf = (error) => {
      report(error, location);
      return error instanceof FailureError
        ? error.failure
        : failure('IOException', `The store cannot be read for a backup: ${error.message}`);
    };
    this.whenDurable = whenDurable;
    this.thread = startThread(THREAD, {}, { workerData: location });
  }

  pin(done: (state: StoredStateMetadata | Failure) => void): void {
    this.whenDurable((error) => {
      if (error === null) void this.thread.channel.call('pin').catch(this.refusalOf).then(done);
      else done(this.refusalOf(error));
    });
  }

  page(from: Uint8Array | undefined, done: (page: BackupPageProto | Failure) => void): void {
    void this.thread.channel
      .call('page', from && Uint8Array.from(from))
      .catch(this.refusalOf)
      .then(done);
  }

  close(): void {
    this.thread.channel.notify('release');
    this.thread.close();
  }
}
