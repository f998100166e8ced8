export { EventLoopDelay, eventLoopBusyMs } from './event-loop.js';
export { MachineLoad, type ResourceBusyTime } from './machine-load.js';
export { LATENCY_BUCKETS, type MetricInstruments, Metrics, type MetricTable } from './metrics.js';
export { countOpenDescriptors, countProcessThreads, maxOpenDescriptors, openProcessMetrics } from './process.js';
export { type GcPauseStats, ProcessMonitor } from './process-monitor.js';
export { RecentAverage } from './recent-average.js';
export { CounterSeries, HistogramSeries, MetricFamily, type SharedHistogramMemory } from './series.js';
export { sumMetricsWithoutGauges } from './sum.js';
export { RFS_VERSION } from './version.js';
