export type { ScanCounters } from './counters.js';
export { ScanPacer } from './pacer.js';
export { Scanners } from './scanners.js';
export { type ScanSettings, scanSettings } from './settings.js';
