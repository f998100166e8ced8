import { HistogramSeries, LATENCY_BUCKETS, type Metrics, type SharedHistogramMemory } from '@rfs/base/metrics';
import type { OperationLatencies } from '../../endpoints/index.js';
import type { IoClass } from '../../store/index.js';

/** Declares the latency histograms of a datanode's operations. */
export function declareLatencyHistograms(metrics: Metrics): OperationLatencies {
  const help = 'Latency of data port requests, calls to namenodes, writes, syncs and packet acknowledgments';
  const family = metrics.histograms('rfs_datanode_operation_seconds', help, 'operation', LATENCY_BUCKETS);
  return {
    transfers: {
      read: family.of('read_block'),
      write: family.of('write_block'),
      copy: family.of('copy_block'),
      replace: family.of('replace_block'),
      checksum: family.of('block_checksum'),
      packetAck: family.of('packet_ack'),
    },
    reports: {
      heartbeat: family.of('heartbeat'),
      incremental: family.of('incremental_block_report'),
      full: family.of('block_report'),
    },
    disks: { write: family.of('disk_write'), sync: family.of('disk_sync') },
  };
}

/** Records the latencies of reads, writes and syncs that a disk's scheduler reports in ms, in total and for each volume. */
export function diskLatencyObserver(
  histograms: OperationLatencies['disks'],
  metrics: Metrics,
): (ioClass: IoClass, latencyMs: number, directory: string) => void {
  const declare = (name: string, what: string) =>
    metrics.histograms(name, `Latency of the ${what} of a volume, including its queue`, 'volume', LATENCY_BUCKETS);
  const byVolume = {
    read: declare('rfs_datanode_volume_read_seconds', 'uncached reads'),
    write: declare('rfs_datanode_volume_write_seconds', 'writes'),
    sync: declare('rfs_datanode_volume_sync_seconds', 'syncs'),
  };
  return (ioClass, latencyMs, directory) => {
    if (ioClass !== 'read' && ioClass !== 'write' && ioClass !== 'sync') return;
    byVolume[ioClass].of(directory).observe(latencyMs / 1000);
    if (ioClass !== 'read') histograms[ioClass].observe(latencyMs / 1000);
  };
}

/** The histograms that workers add to. */
type WorkerLatencies = Pick<OperationLatencies, 'transfers' | 'disks'>;
/** The shared memory of one worker's histograms. */
export type WorkerHistogramMemory = {
  [Group in keyof WorkerLatencies]: Record<keyof WorkerLatencies[Group], SharedHistogramMemory>;
};

export function newWorkerHistogramMemory({ transfers, disks }: WorkerLatencies): WorkerHistogramMemory {
  const partOf = (series: HistogramSeries) => series.newShard();
  return { transfers: mapValues(transfers, partOf), disks: mapValues(disks, partOf) };
}

/** Creates the histograms of a worker. Their observations are included in the main thread's histograms. */
export function createWorkerHistograms({ transfers, disks }: WorkerHistogramMemory): WorkerLatencies {
  const seriesOf = ({ bounds, cells }: SharedHistogramMemory) => new HistogramSeries(bounds, cells);
  return { transfers: mapValues(transfers, seriesOf), disks: mapValues(disks, seriesOf) };
}

function mapValues<Key extends string, From, To>(all: Record<Key, From>, map: (value: From) => To): Record<Key, To> {
  return Object.fromEntries(Object.entries<From>(all).map(([key, value]) => [key, map(value)])) as Record<Key, To>;
}
