import { type HistogramPart, HistogramSeries, LATENCY_BUCKETS, type Metrics } from '@rfs/base/metrics';
import type { Latencies } from '../endpoints/index.js';

/** Declares the histograms of the times that the operations of a datanode take. */
export function declareLatencies(metrics: Metrics): Latencies {
  const help =
    'Time of requests on the data port, of calls to namenodes, of writes and syncs, and until a packet is acknowledged';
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

/** The histograms that workers add to. */
type WorkerLatencies = Pick<Latencies, 'transfers' | 'disks'>;
/** One worker's shared memory for them. */
export type LatencyParts = { [Group in keyof WorkerLatencies]: Record<keyof WorkerLatencies[Group], HistogramPart> };

export function newLatencyParts({ transfers, disks }: WorkerLatencies): LatencyParts {
  const partOf = (series: HistogramSeries) => series.newPart();
  return { transfers: mapValues(transfers, partOf), disks: mapValues(disks, partOf) };
}

/** The histograms of a worker. What it observes shows in those of the main thread. */
export function latenciesOf({ transfers, disks }: LatencyParts): WorkerLatencies {
  const seriesOf = ({ bounds, cells }: HistogramPart) => new HistogramSeries(bounds, cells);
  return { transfers: mapValues(transfers, seriesOf), disks: mapValues(disks, seriesOf) };
}

function mapValues<Key extends string, From, To>(all: Record<Key, From>, map: (value: From) => To): Record<Key, To> {
  return Object.fromEntries(Object.entries<From>(all).map(([key, value]) => [key, map(value)])) as Record<Key, To>;
}
