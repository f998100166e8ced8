// Both sides of the messages between the main thread and the workers (docs/contributing/threads.md#datanode-workers).
export { ConnectionLimits } from './connection-limits.js';
export { DataWorker } from './data-worker.js';
export { createMainThreadHandlers } from './main-thread-handlers.js';
export type { MainThreadServices } from './main-thread-services.js';
export { ReplicaPullDispatcher } from './pull-dispatcher.js';
export { ReconstructionDispatcher, type ReconstructionSettings } from './reconstruction-dispatcher.js';
export { moveBetweenVolumes } from './replica-calls.js';
export { WorkerTaskDispatcher } from './task-dispatcher.js';
export { runTransfer, type TransferCommand } from './transfers.js';
export {
  CROSS_THREAD_ERROR_CLASSES,
  type CrossWorkerLimits,
  type MainToWorkerCalls,
  type StateForWorkers,
} from './worker-calls.js';
