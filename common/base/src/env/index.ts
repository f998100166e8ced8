export { type Clock, msUntilNextPeriod, pause, type Timer } from './clock.js';
export type { Disk, DiskFile } from './disk.js';
export { type PeriodicRun, PeriodicTask } from './periodic-task.js';
export { type Random, randomUuid } from './random.js';
export {
  decodeRoundStart,
  encodeRoundStart,
  ProgressSaveSchedule,
  type RoundTiming,
  roundOverdueMs,
} from './scan-rounds.js';
export { BandwidthThrottler } from './throttle.js';
