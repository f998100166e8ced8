// Worker threads that serve the frequent reads as followers of the main thread
// (docs/explanation/decisions/namenodes/worker-threads.md). Nothing here knows of threads or sockets.

export { WorkerHub, type WorkerHubDeps } from './hub.js';
export type { ConnectionCheck, WorkerLink } from './link.js';
export { WORKER_METHODS, type WorkerMethod } from './records.js';
export { type WorkerCallContext, WorkerReads, type WorkerReadsDeps } from './worker-reads.js';
