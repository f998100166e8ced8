import { LATENCY_BUCKETS, type Metrics } from '@rfs/base/metrics';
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
