export { type Clock, pause, type Timer, untilNextMs } from './clock.js';
export type { Disk, DiskFile } from './disk.js';
export type { Random } from './random.js';
export { Throttle } from './throttle.js';
