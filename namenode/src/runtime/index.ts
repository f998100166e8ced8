// What all services of a namenode share: proposing commands, and the cooperative scheduling of long work.

export { retryIdOf } from './client-ids.js';
export { Proposer, type ReplicatedLog, ReplyingSink } from './proposer.js';
export { type ClientScans, SCAN_ENTRIES, ScanScheduler } from './scan-scheduler.js';
export { type ClientScheduler, CooperativeScheduler, type SlicedWork } from './scheduler.js';
export { run, runAll, runLoop, Sleepers, settle, settleAll, type Task, wait } from './tasks.js';
export { rowsOrRefusal, storeUnavailable, withRows } from './with-rows.js';
