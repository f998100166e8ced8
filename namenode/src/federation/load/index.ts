// The load of each namenode, and its collection at the root group.

export { decayOver, Popularity } from './popularity.js';
export { LoadReporter, type ReporterDeps } from './reporter.js';
