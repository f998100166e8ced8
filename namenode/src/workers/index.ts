// Worker threads that serve the frequent reads as followers of the main thread
// (docs/contributing/threads.md#namenode-workers). Nothing here knows of threads or sockets.

export { WorkerHub } from './hub.js';
export type { WorkerLinkDeps } from './link.js';
export { workerProtocolTable } from './protocol-table.js';
export { WORKER_METHODS, type WorkerMethod } from './records.js';
export { WorkerReads } from './worker-reads.js';
