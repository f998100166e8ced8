export type { ScanCounters } from './counters.js';
export { ScanPacer } from './pacer.js';
export { Scanners, type ScanSettings } from './scanners.js';
