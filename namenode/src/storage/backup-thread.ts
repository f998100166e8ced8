// The thread of a `WorkerBackupReader`.

import { workerData } from 'node:worker_threads';
import { isFailure } from '@rfs/base/failure';
import { StoreCorruption } from '@rfs/base/store';
import { serveParent, withTransferList } from '@rfs/base/threads';
import { InThreadBackupReader } from '../federation/index.js';
import type { StoreLocation } from '../store/index.js';
import { BlockingRemoteStoreViews, openLmdbView } from '../store/index.js';
import type { BackupWorkerMethods } from './worker-backup-reader.js';

/** Forwarding a page of this size takes the event loop about a millisecond. */
const PAGE_BYTES = 1 << 20;

const location = workerData as StoreLocation;
const views =
  typeof location === 'string' ? { open: () => openLmdbView(location) } : new BlockingRemoteStoreViews(location);
const reader = new InThreadBackupReader(() => views.open(), PAGE_BYTES);

serveParent({
  pin: () => new Promise((resolve) => reader.pin(resolve)),
  page: (from) =>
    new Promise((resolve, reject) => {
      reader.onMiss = (miss) => miss instanceof StoreCorruption && reject(miss);
      reader.page(from, (page) =>
        resolve(isFailure(page) ? page : withTransferList(page, [page.rows.buffer as ArrayBuffer])),
      );
    }),
  release() {
    reader.close();
    if (views instanceof BlockingRemoteStoreViews) views.close();
  },
} satisfies BackupWorkerMethods);
