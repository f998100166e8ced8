import type { Metrics } from '@rfs/base/metrics';
import type { FailedLoginRecorder } from '@rfs/protocol/users';
import type { AsyncDeleter } from '../../commands/index.js';
import type { DiskBalancer } from '../../disk-balancer/index.js';
import type { ReplicaNameserviceTracker } from '../../reports/index.js';
import type { ReplicaStore } from '../../store/index.js';
import type { AccessRefusalListener, TransferCounters } from '../../transfer/index.js';
import type { ReconstructionDispatcher, ReplicaPullDispatcher } from '../../workers/index.js';
import type { BlockPool } from '../storage/block-pool.js';

/**
 * Publishes the space and the failures of the volumes.
 * @param lostAtStart how many data directories could not be opened
 */
export function publishVolumeMetrics(
  metrics: Metrics,
  store: () => ReplicaStore | null,
  lostAtStart: () => number,
): void {
  const volumes = () => store()?.volumes.filter((volume) => volume.failure === null) ?? [];
  const sum = (of: (volume: ReplicaStore['volumes'][number]) => number) => () =>
    volumes().reduce((total, volume) => total + of(volume), 0);
  metrics.measure(
    'rfs_datanode_capacity_bytes',
    'Total space of all volumes.',
    sum((volume) => volume.capacityBytes),
  );
  metrics.measure(
    'rfs_datanode_used_bytes',
    'Space used by replicas.',
    sum((volume) => volume.usedBytes),
  );
  metrics.measure(
    'rfs_datanode_compression_saved_bytes',
    'Space that compressed replicas save.',
    sum((volume) => volume.savings.compressionBytes),
  );
  metrics.measure(
    'rfs_datanode_sharing_saved_bytes',
    'Space saved by deduplicated replicas.',
    sum((volume) => volume.savings.sharingBytes),
  );
  metrics.measure(
    'rfs_datanode_available_bytes',
    'Space available for new replicas.',
    sum((volume) => volume.availableBytes),
  );
  metrics.measure(
    'rfs_datanode_trash_replicas',
    'Replicas in the trash, which rfs dfsadmin -replicaTrash restore can restore.',
    sum((volume) => volume.trash.replicas),
  );
  metrics.measure(
    'rfs_datanode_trash_bytes',
    'Space used by the replica trash.',
    sum((volume) => volume.trash.bytes),
  );
  metrics.measure(
    'rfs_datanode_volumes_failed',
    'Volumes that have failed.',
    () => lostAtStart() + (store()?.volumes.filter(({ isRemoved }) => !isRemoved).length ?? 0) - volumes().length,
  );
}

/** Publishes how many replica changes had to be reported to all nameservices of a federation. */
export function publishFederatedReportMetrics(metrics: Metrics, owners: ReplicaNameserviceTracker): void {
  metrics.measureTotal(
    'rfs_datanode_broadcast_replicas_total',
    'Changes of replicas that were reported to all nameservices of a federation, because their owner was not known.',
    () => owners.broadcastCount,
  );
}

/** Publishes the work of the disk balancer. */
export function publishDiskBalancerMetrics(metrics: Metrics, balancer: () => DiskBalancer | undefined): void {
  metrics.measure(
    'rfs_datanode_volumes_uneven',
    '1 while replicas are being moved to a volume that is much emptier than the others.',
    () => Number(balancer()?.hasWork ?? false),
  );
  metrics.measureTotal(
    'rfs_datanode_disk_balancer_bytes_total',
    'Bytes of replicas that were moved to emptier volumes.',
    () => balancer()?.movedBytes ?? 0,
  );
}

/** Counts refusals by their cause, and records them as failed logins. */
export function createAccessRefusalRecorder(
  metrics: Metrics,
  failedLogins: FailedLoginRecorder,
): AccessRefusalListener {
  const refusals = metrics.counters(
    'rfs_datanode_access_refused_total',
    'Requests that were refused because of their block token or their SASL handshake.',
    'cause',
  );
  return (cause, clientAddress, reason) => {
    failedLogins.record({
      protocol: 'data',
      authMethod: cause === 'plain' ? 'SIMPLE' : 'TOKEN',
      clientAddress,
      cause: reason,
    });
    refusals.of(cause).count++;
  };
}

/** Publishes the counters of a datanode as metrics. */
export function publishMetrics(
  metrics: Metrics,
  store: () => ReplicaStore | null,
  counters: TransferCounters,

  deletions: () => AsyncDeleter | undefined,
): void {
  metrics.measure('rfs_datanode_replicas', 'Finalized replicas.', () => store()?.finalizedCount ?? 0);
  metrics.measure('rfs_datanode_deletions_waiting', 'Replicas pending deletion.', () => deletions()?.pending ?? 0);
  metrics.measure('rfs_datanode_transfers', 'Requests that are being served on the data port.', () => counters.active);
  metrics.measure('rfs_datanode_writers', 'Blocks that are being received.', () => counters.writers);
  metrics.measure(
    'rfs_datanode_replications',
    'Running and queued copies of replicas to or from other datanodes.',
    () => counters.copies,
  );
  metrics.measureTotal('rfs_datanode_read_bytes_total', 'Bytes sent to readers.', () => counters.bytesRead);
  metrics.measureTotal(
    'rfs_datanode_webhdfs_local_bytes_total',
    "Bytes that WebHDFS has read from this datanode's own replicas.",
    () => counters.webLocalBytes,
  );
  metrics.measureTotal(
    'rfs_datanode_webhdfs_remote_bytes_total',
    'Bytes that WebHDFS has read from other datanodes.',
    () => counters.webRemoteBytes,
  );
  metrics.measureTotal('rfs_datanode_written_bytes_total', 'Bytes of finalized replicas.', () => counters.bytesWritten);
  metrics.measureTotal('rfs_datanode_blocks_read_total', 'Reads served.', () => counters.blocksRead);
  metrics.measureTotal('rfs_datanode_blocks_written_total', 'Replicas finalized.', () => counters.blocksWritten);
  metrics.measureTotal(
    'rfs_datanode_corrupt_total',
    'Corrupt replicas that readers have found.',
    () => counters.corruptFound,
  );
}

/** Publishes the counters of the work on block groups. */
export function publishReconstructionMetrics(metrics: Metrics, pool: () => BlockPool | null): void {
  const total = (name: string, help: string, counter: keyof ReconstructionDispatcher['counters']) =>
    metrics.measureTotal(name, help, () => pool()?.reconstructions.counters[counter] ?? 0);
  metrics.measure(
    'rfs_datanode_reconstructions',
    'Running and queued reconstructions and parity checks.',
    () => pool()?.commands.repairs.reconstructionCount ?? 0,
  );
  total(
    'rfs_datanode_reconstructed_internal_blocks_total',
    'Internal blocks of block groups that were reconstructed and sent.',
    'internalBlocks',
  );
  total('rfs_datanode_reconstructed_bytes_total', 'Bytes of reconstructed internal blocks.', 'bytes');
  total('rfs_datanode_reconstructions_failed_total', 'Reconstructions that failed, for any reason.', 'failed');
  total(
    'rfs_datanode_reconstructions_invalid_total',
    'Reconstructions whose result failed its verification.',
    'invalid',
  );
  total('rfs_datanode_parity_checks_total', 'Block groups whose parity was checked.', 'parityChecks');
  total(
    'rfs_datanode_parity_mismatches_total',
    'Block groups whose parity did not match their data.',
    'parityMismatches',
  );
}

/** Publishes the counters of repairs, and of replications from multiple source datanodes. */
export function publishReplicaPullMetrics(metrics: Metrics, worker: () => ReplicaPullDispatcher | undefined): void {
  const total = (name: string, help: string, counter: keyof ReplicaPullDispatcher['counters']) =>
    metrics.measureTotal(name, help, () => worker()?.counters[counter] ?? 0);
  total('rfs_datanode_repairs_total', 'Corrupt or outdated replicas that were repaired.', 'repairs');
  total('rfs_datanode_pulled_copies_total', 'New replicas that were fetched from several source datanodes.', 'copies');
  total('rfs_datanode_pulls_failed_total', 'Failed repairs and multi-source copies.', 'failed');
  total(
    'rfs_datanode_pull_fetched_bytes_total',
    'Bytes that repairs and multi-source copies fetched from other datanodes.',
    'fetchedBytes',
  );
  total('rfs_datanode_pull_reused_bytes_total', 'Bytes that repairs took from the old replica.', 'reusedBytes');
  total(
    'rfs_datanode_pull_holders_left_total',
    'Source datanodes that a pull dropped because they were slow or failed.',
    'abandonedSources',
  );
}
