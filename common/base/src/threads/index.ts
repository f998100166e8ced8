// Typed calls to threads and child processes, and a pool of worker threads that serve connections (docs/explanation/decisions/building/worker-pool.md).
export { Channel, ChannelClosed, channelPair, MAX_DEFERRED, transferring } from './channel.js';
export { type Child, serveParent, startProcess, startThread } from './child.js';
export type { ErrorClasses } from './errors.js';
export { WorkerPool } from './pool.js';
export type { PoolWorker } from './pool-worker.js';
export { type HandedConnection, runWorker, type WorkerContext, type WorkerService } from './worker.js';
