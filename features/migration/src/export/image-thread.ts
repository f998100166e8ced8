// Writes an image of the running namenode's store into an open file, and answers with its facts. See `fetchImage`.

import { parentPort, workerData } from 'node:worker_threads';
import { openStored } from '@rfs/namenode/namespace';
import type { StoreLocation } from '@rfs/namenode/store';
import { openView } from '@rfs/namenode/store';
import { NEWEST_LAYOUT } from '@rfs/protocol/layouts';
import { writeImageFiles } from './image-file.js';

const { location, file, scratchDirectory } = workerData as {
  location: StoreLocation;
  file: number;
  scratchDirectory: string;
};
const view = openView(location);
try {
  const namespace = view && openStored(view);
  if (namespace === undefined) throw new Error('this namenode has no filesystem yet, or has just received a new state');
  parentPort?.postMessage(
    writeImageFiles([file], namespace, { txid: namespace.state.appliedIndex, layout: NEWEST_LAYOUT, scratchDirectory }),
  );
} finally {
  view?.close();
}
