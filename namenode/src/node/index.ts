export type { ServiceConfig } from './config.js';
export type { NamenodeEnv } from './env.js';
export { startJournalNode } from './journal-node.js';
export { type RunningNamenode, startNamenode } from './node.js';
export { Services } from './services.js';
export { forceNewClusterOffline } from './storage/force-new-cluster.js';
export { LOCAL_STORE, migrateStore } from './storage/migration/migrate.js';
export { PrefetchingLog } from './storage/prefetching-log.js';
export { RemoteApplier } from './storage/remote-applier.js';
