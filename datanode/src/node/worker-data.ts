import type { SharedLimits, WorkerState } from '../workers/index.js';
import type { LatencyParts } from './latencies.js';

/** The kinds of connections that the main thread hands to workers. */
export const DATA_PORT = 'data';
export const DOMAIN_SOCKET = 'domain socket';

/** What a worker gets at its start. */
export interface WorkerData {
  readonly shared: SharedLimits;
  readonly state: WorkerState;
  readonly latencies: LatencyParts;
  /** The number of threads of this process for disk calls. */
  readonly threads: number;
}
