export { EventLoopDelay, eventLoopBusyMs } from './event-loop.js';
export { type BusyTime, MachineLoad } from './machine.js';
export { type Instruments, LATENCY_BUCKETS, Metrics, type MetricTable } from './metrics.js';
export { maxFiles, openFiles, openProcessMetrics, threads } from './process.js';
export { type Collections, ProcessActivity } from './process-activity.js';
export { RecentAverage } from './recent-average.js';
export { CounterSeries, HistogramSeries, type HistogramShard, SeriesFamily } from './series.js';
export { sumOfTotals } from './sum.js';
export { RFS_VERSION } from './version.js';
