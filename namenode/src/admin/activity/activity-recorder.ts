import type { Clock } from '@rfs/base/env';
import { catchStoreCorruption } from '@rfs/base/store';
import type { ClusterStats } from '../../blocks/index.js';
import { CallLatencies } from './latencies.js';
import { createClusterMetricsHistory, type MetricsSample } from './time-series.js';
import { ClusterEventTimeline } from './timeline.js';
import { TopCalls } from './top-calls.js';

/** The sources of the samples. */
export interface ActivityRecorderSources {
  readonly clock: Clock;
  readonly stats: (nowMs: number) => ClusterStats;
  /** The number of files, directories and links. */
  readonly fileCount: () => number;
  /** True when this namenode leads. Only the leader knows which blocks have too few replicas. */
  readonly leading: () => boolean;
  /** See `TopCalls`. */
  readonly displayPath?: (path: string) => string;
}

/** The activity of this namenode, and the state of the cluster, over time. */
export class ActivityRecorder {
  /**
   * The samples taken by whichever namenode was the leader. Samples of other namenodes are added with `TimeSeriesHistory.merge`.
   */
  readonly history = createClusterMetricsHistory();
  readonly timeline = new ClusterEventTimeline();
  readonly calls: TopCalls;
  /** The duration of RPC calls since the last sample. */
  readonly latencies = new CallLatencies();
  private readonly sources: ActivityRecorderSources;
  private readonly listeners = new Set<(atMs: number, sample: MetricsSample) => void>();
  private sampledMs: number;
  private callsBefore = 0;

  constructor(sources: ActivityRecorderSources) {
    this.sources = sources;
    this.calls = new TopCalls(sources.clock, sources.displayPath);
    this.sampledMs = sources.clock.monotonicMs();
    this.calls.tick();
  }

  /**
   * Calls `listener` with each new sample. A damaged row ends only that call of the listener. Returns a function that
   * unsubscribes it.
   */
  watch(listener: (atMs: number, sample: MetricsSample) => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /** Must be called every METRICS_SAMPLE_INTERVAL_MS. */
  sample(): void {
    const { clock, stats, fileCount, leading } = this.sources;
    const nowMs = clock.monotonicMs();
    const seconds = (nowMs - this.sampledMs) / 1000;
    const now = stats(nowMs);
    const { calls, latencies } = this;
    // A namenode that has just started knows no datanodes. Its capacity of 0 means unknown, not an empty cluster.
    const isKnown = now.capacityBytes > 0;
    const sample: MetricsSample = {
      operations: (calls.total - this.callsBefore) / seconds,
      bytesRead: now.readBytesPerSecond,
      bytesWritten: now.writtenBytesPerSecond,
      latencyP50Ms: latencies.percentile(0.5),
      latencyP99Ms: latencies.percentile(0.99),
      usedBytes: isKnown ? now.usedBytes : Number.NaN,
      capacityBytes: isKnown ? now.capacityBytes : Number.NaN,
      underReplicated: leading() ? now.lowRedundancyBlocks : Number.NaN,
      missing: leading() ? now.missingBlocks : Number.NaN,
      files: fileCount(),
    };
    this.sampledMs = nowMs;
    this.callsBefore = calls.total;
    latencies.reset();
    calls.tick();
    const atMs = clock.nowMs();
    if (leading()) this.history.record(atMs, sample);
    for (const listener of this.listeners) catchStoreCorruption(() => listener(atMs, sample));
  }
}
