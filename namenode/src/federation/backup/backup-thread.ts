// The thread of a `ThreadReader`.

import { parentPort, workerData } from 'node:worker_threads';
import { assert } from '@rfs/base/assert';
import { type Failure, isFailure } from '@rfs/base/failure';
import type { BackupPageProto } from '../../generated/backup.js';
import type { StoreLocation } from '../../store/index.js';
import { openLmdbView, RemoteViews } from '../../store/index.js';
import { SnapshotReader, type StoredState } from './state-reader.js';
import type { FromReaderThread, ToReaderThread } from './thread-reader.js';

/** Passing such a page on takes the event loop about a millisecond. */
const PAGE_BYTES = 1 << 20;

assert(parentPort !== null, 'the thread of a backup that is not a thread');
const port = parentPort;
const location = workerData as StoreLocation;
const views = typeof location === 'string' ? { open: () => openLmdbView(location) } : new RemoteViews(location);
const reader = new SnapshotReader(() => views.open(), PAGE_BYTES);

function reply(answer: StoredState | BackupPageProto | Failure): void {
  const message: FromReaderThread = isFailure(answer) ? { refused: answer } : { answer };
  port.postMessage(message, 'rows' in answer ? [answer.rows.buffer as ArrayBuffer] : []);
}

port.on('message', (message: ToReaderThread) => {
  if ('pin' in message) reader.pin(reply);
  else if ('from' in message) reader.page(message.from, reply);
  else {
    reader.close();
    if (views instanceof RemoteViews) views.close();
    port.close();
  }
});
