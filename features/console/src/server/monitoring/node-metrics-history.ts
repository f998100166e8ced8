import { type MetricsSample, type TimeSeriesColumns, TimeSeriesHistory } from '@rfs/namenode/admin';
import type { DatanodeStatusSnapshot } from '@rfs/namenode/endpoints';
import { datanodeName } from '@rfs/namenode/endpoints';

/** Coarser than the cluster's charts, so that the charts of one datanode take 9 KB. */
const RESOLUTIONS = { hour: [20_000, 180], day: [900_000, 96] } as const;
const NAMENODE = { operations: 'mean', latencyP50Ms: 'mean', latencyP99Ms: 'most' } as const;
const DATANODE = { bytesRead: 'mean', bytesWritten: 'mean', usedBytes: 'last', transfers: 'most' } as const;

type Range = keyof typeof RESOLUTIONS;

/** The charts of this namenode and of each datanode. Every namenode gets the heartbeats, so each has these in memory. */
export class NodeMetricsHistory {
  private readonly own = new TimeSeriesHistory(NAMENODE, RESOLUTIONS);
  private datanodes = new Map<string, TimeSeriesHistory<keyof typeof DATANODE, Range>>();

  record(atMs: number, sample: MetricsSample, datanodes: readonly DatanodeStatusSnapshot[]): void {
    this.own.record(atMs, sample);
    const before = this.datanodes;
    this.datanodes = new Map();
    for (const node of datanodes) {
      const name = datanodeName(node);
      const history = before.get(name) ?? new TimeSeriesHistory(DATANODE, RESOLUTIONS);
      this.datanodes.set(name, history);
      if (!node.alive || node.stale) continue;
      const { readBytesPerSecond = Number.NaN, writtenBytesPerSecond = Number.NaN, usedBytes, transfers } = node;
      history.record(atMs, {
        bytesRead: readBytesPerSecond,
        bytesWritten: writtenBytesPerSecond,
        usedBytes,
        transfers,
      });
    }
  }

  ofNamenode(range: Range, nowMs: number): TimeSeriesColumns<string> {
    return this.own.columns(range, nowMs, Number.POSITIVE_INFINITY);
  }

  /** Undefined for a datanode without samples. */
  ofDatanode(name: string, range: Range, nowMs: number): TimeSeriesColumns<string> | undefined {
    return this.datanodes.get(name)?.columns(range, nowMs, Number.POSITIVE_INFINITY);
  }
}
