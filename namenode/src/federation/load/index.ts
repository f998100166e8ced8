// Measures the load of each namenode, and collects it at the root group.

export { exponentialDecayOver, PathLoadTracker } from './path-load-tracker.js';
export { NamenodeLoadReporter, type NamenodeLoadReporterDeps } from './reporter.js';
