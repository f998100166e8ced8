// The thread of a `ThreadReader`.

import { workerData } from 'node:worker_threads';
import { isFailure } from '@rfs/base/failure';
import { serveParent, transferring } from '@rfs/base/threads';
import { SnapshotReader } from '../../federation/index.js';
import type { StoreLocation } from '../../store/index.js';
import { openLmdbView, RemoteViews } from '../../store/index.js';
import type { ReaderThread } from './thread-reader.js';

/** Forwarding a page of this size takes the event loop about a millisecond. */
const PAGE_BYTES = 1 << 20;

const location = workerData as StoreLocation;
const views = typeof location === 'string' ? { open: () => openLmdbView(location) } : new RemoteViews(location);
const reader = new SnapshotReader(() => views.open(), PAGE_BYTES);

serveParent({
  pin: () => new Promise((resolve) => reader.pin(resolve)),
  page: (from) =>
    new Promise((resolve) =>
      reader.page(from, (page) =>
        resolve(isFailure(page) ? page : transferring(page, [page.rows.buffer as ArrayBuffer])),
      ),
    ),
  release() {
    reader.close();
    if (views instanceof RemoteViews) views.close();
  },
} satisfies ReaderThread);
