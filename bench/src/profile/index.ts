export { CpuProfiler } from './cpu-profiler.js';
export { recordDuring, serveProbe } from './probe.js';
export { groupBySubsystem } from './subsystems.js';
export { subsystemTable } from './tables.js';
