// Writes an image of the running namenode's store into an open file, and answers with its facts. See `fetchImage`.
import { parentPort, workerData } from 'node:worker_threads';
import { NEWEST_LAYOUT } from '@rfs/protocol/layouts';
import { openStored } from '../../namespace/index.js';
import { type EngineSettings, openLmdbView, openRemoteView } from '../../store/index.js';
import { writeImageFiles } from './image-file.js';

const { location, file, scratchDirectory } = workerData as {
  location: string | EngineSettings;
  file: number;
  scratchDirectory: string;
};
const view = typeof location === 'string' ? openLmdbView(location) : openRemoteView(location);
try {
  const namespace = view && openStored(view);
  if (namespace === undefined) throw new Error('this namenode has no filesystem yet, or has just received a new state');
  parentPort?.postMessage(
    writeImageFiles([file], namespace, { txid: namespace.state.appliedIndex, layout: NEWEST_LAYOUT, scratchDirectory }),
  );
} finally {
  view?.close();
}
