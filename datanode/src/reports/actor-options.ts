import type { Clock, Random } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import type { HistogramSeries } from '@rfs/base/metrics';
import type { RpcCaller } from '@rfs/protocol/rpc';
import type { ReplicaCache } from '../cache/index.js';
import type { DatanodeLoad, FailedDirectory } from './heartbeat.js';

export interface ActorTimes {
  readonly heartbeatMs: number;
  readonly fullReportMs: number;
  /** The first full report is delayed by a random time up to this. */
  readonly fullReportDelayMs: number;
  /** Incremental reports are collected for this long. */
  readonly incrementalMs: number;
  /** With more replicas than this, the report of each volume is a separate message. */
  readonly splitThreshold: number;
}

/** In seconds, how long it takes to collect a report, to send it and to get the answer. */
export interface ReportLatencies {
  readonly heartbeat: HistogramSeries;
  readonly incremental: HistogramSeries;
  readonly full: HistogramSeries;
}

export interface ActorOptions {
  /** host:port, for messages. */
  readonly name: string;
  readonly caller: RpcCaller;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly times: ActorTimes;
  readonly latencies: ReportLatencies;
  readonly load: () => DatanodeLoad;
  readonly cache: Pick<ReplicaCache, 'capacityBytes' | 'usedBytes' | 'version' | 'blocks'>;
  readonly failedDirectories: () => readonly FailedDirectory[];
  readonly defer: (action: () => void) => void;
  /** Gets host:port of every namenode of every nameservice, with each heartbeat. Apache's namenodes do not tell this. */
  readonly onNamenodeList: (addresses: readonly string[]) => void;
}
