// Typed calls to threads and child processes, and a pool of worker threads that serve connections (docs/contributing/threads.md#the-worker-pool).
export { ChannelClosed, channelPair, ThreadChannel, withTransferList } from './channel.js';
export { type ChildThreadOrProcess, serveParent, startProcess, startThread } from './child.js';
export type { ErrorClassesByName } from './errors.js';
export { WorkerPool, type WorkerPoolOptions } from './pool.js';
export type { PoolWorker } from './pool-worker.js';
export { ProgramLauncher } from './program-launcher.js';
export { RecordChannel, type RecordChannelDeps } from './records.js';
export { type RunProgram, runProgram } from './run-program.js';
export { MAX_UNREPORTED_CONNECTIONS, UnreportedConnections } from './unreported-connections.js';
export { type HandedOffConnection, runWorker, type WorkerContext, type WorkerService } from './worker.js';
