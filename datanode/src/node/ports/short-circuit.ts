import type { Socket } from 'node:net';
import { type Config, datanodeOptions as options } from '@rfs/base/config';
import type { Lifecycle } from '@rfs/base/lifecycle';
import type { Logger } from '@rfs/base/log';
import type { Metrics } from '@rfs/base/metrics';
import { listenOnDomainSocket, type ShortCircuitRegistry, type TransferCounters } from '../../transfer/index.js';

/**
 * Listens on dfs.domain.socket.path, if that is set and a feature uses it (DataNode.initDataXceiver). Throws
 * StartRefused when the path cannot be used.
 */
export async function openShortCircuitListener(
  config: Config,
  accept: (socket: Socket) => void,
  dataPort: number,
  lifecycle: Lifecycle,
  log: Logger,
): Promise<void> {
  const path = config.get(options.domainSocketPath).replaceAll('_PORT', String(dataPort));
  if (path === '') return;
  if (!config.get(options.shortCircuitReads) && !config.get(options.domainSocketTraffic)) {
    const reason = `The socket is opened only with ${options.shortCircuitReads.key} or ${options.domainSocketTraffic.key}.`;
    log.warn('settings without effect', { settings: [options.domainSocketPath.key], reason });
    return;
  }
  await lifecycle.open(
    'domain socket',
    () => listenOnDomainSocket(path, accept),
    (listener) => listener.close(),
  );
}

export function publishShortCircuitMetrics(
  metrics: Metrics,
  counters: TransferCounters,
  registry: ShortCircuitRegistry,
): void {
  metrics.measureTotal(
    'rfs_datanode_short_circuit_opens_total',
    'Replicas whose files were passed to a client on this machine.',
    () => counters.filesPassed,
  );
  metrics.measureTotal(
    'rfs_datanode_short_circuit_refused_total',
    'Requests for the files of a replica that were refused.',
    () => counters.filesRefused,
  );
  metrics.measureTotal(
    'rfs_datanode_short_circuit_dropped_total',
    'Connections to the UNIX domain socket that were closed because there were too many.',
    () => counters.localDropped,
  );
  metrics.measure(
    'rfs_datanode_short_circuit_segments',
    'Segments of memory that are shared with clients.',
    () => registry.segmentCount,
  );
  metrics.measure(
    'rfs_datanode_short_circuit_replicas',
    'Replicas whose files clients hold and may use.',
    () => registry.replicaCount,
  );
}
