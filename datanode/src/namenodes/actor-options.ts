import { type Config, datanodeOptions as options } from '@rfs/base/config';
import type { Clock, Random } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import type { HistogramSeries } from '@rfs/base/metrics';
import type { RpcCaller } from '@rfs/protocol/rpc';
import type { ReplicaCache } from '../cache/index.js';
import type { RepairQueue } from '../commands/index.js';
import type { DatanodeLoad, UnopenedDirectoryFailure } from './heartbeat.js';

export type NamenodeActorIntervals = Readonly<ReturnType<typeof namenodeActorIntervals>>;

/** Reads the settings of heartbeats and block reports. */
export function namenodeActorIntervals(config: Config) {
  return {
    heartbeatMs: config.get(options.heartbeatIntervalMs),
    fullReportMs: config.get(options.fullReportIntervalMs),
    fullReportDelayMs: config.get(options.fullReportDelayMs),
    incrementalMs: config.get(options.incrementalReportIntervalMs),
    splitThreshold: config.get(options.reportSplitThreshold),
  };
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
