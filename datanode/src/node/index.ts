export { type RunningDatanode, startDatanode } from './node.js';
export type { DatanodePlatform } from './platform.js';
export { systemPlatform } from './platform.js';
export { openDataWorker } from './worker/open-data-worker.js';
export {
  DATA_CONNECTION_KIND,
  type DatanodeMainCalls,
  type DatanodeWorkerCalls,
  type DatanodeWorkers,
  type WorkerData,
} from './worker/worker-data.js';
