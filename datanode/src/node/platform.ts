import { openProcessMetrics } from '@rfs/base/metrics';
import { type Network, systemNetwork } from '@rfs/base/network';
import { WorkerPool, type WorkerPoolOptions } from '@rfs/base/threads';
import type { DiskSetOptions } from '../store/index.js';
import type { DatanodeMainCalls, DatanodeWorkerCalls, DatanodeWorkers } from './worker/worker-data.js';

/** What each thread of a datanode uses of the operating system. */
export interface ThreadPlatform {
  readonly network: Network;
  readonly diskCalls: Pick<DiskSetOptions, 'calls' | 'fileCalls'>;
}

/** What the main thread uses of the operating system. The simulator replaces it, and nothing else. */
export interface DatanodePlatform extends ThreadPlatform {
  startWorkers(options: WorkerPoolOptions<DatanodeMainCalls, DatanodeWorkerCalls>): Promise<DatanodeWorkers>;
  readonly openProcessMetrics: typeof openProcessMetrics;
}

export const systemPlatform: DatanodePlatform = {
  network: systemNetwork,
  diskCalls: {},
  startWorkers: (options) => WorkerPool.start(options),
  openProcessMetrics,
};
