// What all services of a namenode share: proposing commands, and the cooperative scheduling of long work.

export { retryCacheClientIdOf } from './client-ids.js';
export { CommandReplySink, Proposer, type ReplicatedLog } from './proposer.js';
export { readRowsOrRefusal, retryOnRowMiss, storeUnavailableRefusal } from './row-miss-retry.js';
export { type ClientScanScheduler, SCAN_ENTRIES_PER_STEP, ScanScheduler } from './scan-scheduler.js';
export {
  type ClientWorkScheduler,
  CooperativeScheduler,
  runInSlices,
  type Steps,
  type TimeSlicedWork,
} from './scheduler.js';
export {
  runAllTasks,
  runTask,
  runTaskLoop,
  SleepingTasks,
  settleAllTasks,
  settleTask,
  type Task,
  waitForCallback,
} from './tasks.js';
