// What each namenode measures for the controller.

export { decayOver, Popularity } from './popularity.js';
export { LoadReporter, type NamenodeHost, type ReporterDeps } from './reporter.js';
