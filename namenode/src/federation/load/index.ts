// Measures the load of each namenode, and collects it at the root group.

export { decayOver, Popularity } from './popularity.js';
export { LoadReporter, type ReporterDeps } from './reporter.js';
