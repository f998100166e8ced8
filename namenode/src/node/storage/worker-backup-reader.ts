import type { Failure } from '@rfs/base/failure';
import { isFailure } from '@rfs/base/failure';
import type { ChildThreadOrProcess } from '@rfs/base/threads';
import { startThread } from '@rfs/base/threads';
import { failure } from '@rfs/protocol/exceptions';
import type { BackupStateReader, StoredStateMetadata } from '../../federation/index.js';
import type { BackupPageProto } from '../../generated/backup.js';
import type { StoreLocation } from '../../store/index.js';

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
  private readonly onUnreadable: () => void;
  private readonly thread: ChildThreadOrProcess<BackupWorkerMethods>;

  /** @param onUnreadable called if a page cannot be read, because the namenode does not learn of damage that the thread finds */
  constructor(location: StoreLocation, whenDurable: WorkerBackupReader['whenDurable'], onUnreadable: () => void) {
    this.onUnreadable = onUnreadable;
    this.whenDurable = whenDurable;
    this.thread = startThread(THREAD, {}, { workerData: location });
  }

  pin(done: (state: StoredStateMetadata | Failure) => void): void {
    this.whenDurable((error) => {
      if (error === null) void this.thread.channel.call('pin').catch(unreadable).then(done);
      else done(unreadable(error));
    });
  }

  page(from: Uint8Array | undefined, done: (page: BackupPageProto | Failure) => void): void {
    void this.thread.channel
      .call('page', from && Uint8Array.from(from))
      .then((page) => {
        if (isFailure(page)) this.onUnreadable();
        return page;
      }, unreadable)
      .then(done);
  }

  close(): void {
    this.thread.channel.notify('release');
    this.thread.close();
  }
}

function unreadable({ message }: Error): Failure {
  return failure('IOException', `The store cannot be read for a backup: ${message}`);
}
