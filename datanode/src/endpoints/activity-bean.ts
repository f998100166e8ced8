import { javaDouble } from '@rfs/base/java-text';
import { type JmxObject, unknownJmxAttributes } from '@rfs/base/jmx';
import { type HistogramSeries, RecentAverage } from '@rfs/base/metrics';
import type { ReportLatencies } from '../namenodes/index.js';
import type { ScanCounters } from '../scanner/index.js';
import type { TransferCounters, TransferLatencies } from '../transfer/index.js';
import type { ReconstructionDispatcher } from '../workers/index.js';

const MS_PER_SECOND = 1e3;
const NS_PER_SECOND = 1e9;

/** The latencies of a datanode's operations, in seconds. */
export interface OperationLatencies {
  readonly transfers: TransferLatencies;
  readonly reports: ReportLatencies;
  /** Writes and syncs, including their time in the queue of the disk's scheduler. */
  readonly disks: Readonly<Record<'write' | 'sync', HistogramSeries>>;
}

/** The data source of the DataNodeActivity bean. */
export interface ActivityBeanSource {
  readonly counters: TransferCounters;
  readonly latencies: OperationLatencies;
  /** Undefined until the replicas are open. */
  scans(): ScanCounters | undefined;
  reconstructions(): ReconstructionDispatcher['counters'] | undefined;
  readonly monotonicMs: () => number;
}

/** Returns a function that reads the counters and latencies of the bean DataNodeActivity (DataNodeMetrics). */
export function createActivityBeanReader(source: ActivityBeanSource): () => JmxObject {
  const { counters } = source;
  const { transfers, reports, disks } = source.latencies;
  const rates = Object.entries({
    ReadBlockOp: transfers.read,
    WriteBlockOp: transfers.write,
    CopyBlockOp: transfers.copy,
    ReplaceBlockOp: transfers.replace,
    BlockChecksumOp: transfers.checksum,
    PacketAckRoundTripTimeNanos: transfers.packetAck,
    Heartbeats: reports.heartbeat,
    IncrementalBlockReports: reports.incremental,
    BlockReports: reports.full,
    FlushNanos: disks.write,
    FsyncNanos: disks.sync,
  }).map(([name, series]) => rate(name, series));
  return () => {
    const nowMs = source.monotonicMs();
    const scans = source.scans();
    const reconstructions = source.reconstructions();
    return {
      BytesWritten: counters.bytesWritten,
      TotalWriteTime: Math.round(transfers.write.sum * MS_PER_SECOND),
      BytesRead: counters.bytesRead,
      TotalReadTime: Math.round(transfers.read.sum * MS_PER_SECOND),
      BlocksWritten: counters.blocksWritten,
      BlocksRead: counters.blocksRead,
      BlocksRemoved: counters.blocksRemoved,
      BlocksVerified: scans?.verified ?? 0,
      BlockVerificationFailures: counters.corruptFound + (scans?.damaged ?? 0),
      ReadsFromLocalClient: counters.localReads,
      ReadsFromRemoteClient: counters.remoteReads,
      WritesFromLocalClient: counters.localWrites,
      WritesFromRemoteClient: counters.remoteWrites,
      FsyncCount: disks.sync.count,
      DatanodeNetworkErrors: counters.networkErrors,
      DataNodeActiveXceiversCount: counters.active,
      EcFailedReconstructionTasks: reconstructions?.failed ?? 0,
      EcInvalidReconstructionTasks: reconstructions?.invalid ?? 0,
      EcReconstructionBytesWritten: reconstructions?.bytes ?? 0,
      ...Object.fromEntries(rates.flatMap((read) => read(nowMs))),
      ...unknownJmxAttributes(`BlocksReplicated BlocksGetLocalPathInfo
        SendDataPacketBlockedOnNetworkNanosNumOps SendDataPacketBlockedOnNetworkNanosAvgTime
        SendDataPacketTransferNanosNumOps SendDataPacketTransferNanosAvgTime`),
    };
  };
}

/** Reads the two attributes of Hadoop's MutableRate. Its times are in ms, unless the name says otherwise. */
function rate(name: string, series: HistogramSeries) {
  const average = new RecentAverage();
  const unit = name.endsWith('Nanos') ? NS_PER_SECOND : MS_PER_SECOND;
  return (nowMs: number) =>
    [
      [`${name}NumOps`, series.count],
      [`${name}AvgTime`, javaDouble(average.next(series.count, series.sum, nowMs) * unit)],
    ] as const;
}
