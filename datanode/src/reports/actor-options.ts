import type { Clock, Random } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import type { HistogramSeries } from '@rfs/base/metrics';
import type { RpcCaller } from '@rfs/protocol/rpc';
import type { ReplicaCache } from '../cache/index.js';
import type { DatanodeLoad, UnopenedDirectoryFailure } from './heartbeat.js';
import type { RepairQueue } from './repair-queue.js';

export interface NamenodeActorIntervals {
  readonly heartbeatMs: number;
  readonly fullReportMs: number;
  /** The first full report is delayed by a random time up to this. */
  readonly fullReportDelayMs: number;
  /** Incremental reports are collected for this long. */
  readonly incrementalMs: number;
  /** With more replicas than this, the report of each volume is a separate message. */
  readonly splitThreshold: number;
}

/** The time to build a report, send it and receive the response, in seconds. */
export interface ReportLatencies {
  readonly heartbeat: HistogramSeries;
  readonly incremental: HistogramSeries;
  readonly full: HistogramSeries;
}

export interface NamenodeActorOptions {
  /** host:port, for messages. */
  readonly name: string;
  readonly caller: RpcCaller;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly times: NamenodeActorIntervals;
  readonly latencies: ReportLatencies;
  readonly load: () => DatanodeLoad;
  /** Undefined until the replica store is open. */
  readonly repairs: () => Pick<RepairQueue, 'status'> | undefined;
  readonly cache: Pick<ReplicaCache, 'capacityBytes' | 'usedBytes' | 'version' | 'blocks'>;
  readonly failedDirectories: () => readonly UnopenedDirectoryFailure[];
  readonly defer: (action: () => void) => void;
  /**
   * Called after each heartbeat with the host:port of all namenodes of all nameservices. Apache's namenodes send no
   * list.
   */
  readonly onNamenodeList: (addresses: readonly string[]) => void;
}
