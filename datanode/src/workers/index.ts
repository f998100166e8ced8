// Both sides of the messages between the main thread and the workers (docs/explanation/decisions/datanodes/workers.md).
export { ConnectionLimits } from './connection-limits.js';
export { DataWorker } from './data-worker.js';
export { mainCalls } from './main-calls.js';
export type { PoolService } from './pool-service.js';
export { Pulls } from './pulls.js';
export { type ReconstructionSettings, Reconstructions } from './reconstructions.js';
export { moveBetweenVolumes } from './replica-calls.js';
export { runTransfer, type TransferCommand } from './transfers.js';
export { type SharedLimits, WORKER_ERRORS, type WorkerCalls, type WorkerState } from './worker-calls.js';
export { Workers } from './workers.js';
