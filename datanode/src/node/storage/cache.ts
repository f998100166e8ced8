import { datanodeOptions as options } from '@rfs/base/config';
import { StartRefused } from '@rfs/base/failure';
import type { Metrics } from '@rfs/base/metrics';
import { type MemoryLocker, systemMemoryLocker } from '@rfs/base/system';
import { ReplicaCache } from '../../cache/index.js';
import type { ShortCircuitRegistry } from '../../transfer/index.js';
import type { DatanodeBaseServices } from '../base-services.js';

/** Throws StartRefused if this process may not lock as much memory as its settings say (DataNode.startDataNode). */
export function openReplicaCache(
  { config, env, metrics }: DatanodeBaseServices,
  slots: ShortCircuitRegistry,
): ReplicaCache {
  const settings = {
    capacityBytes: config.get(options.maxLockedBytes),
    revocationMs: config.get(options.cacheRevocationMs),
    revocationPollMs: config.get(options.cacheRevocationPollMs),
  };
  const locker = settings.capacityBytes === 0 ? undefined : lockerFor(settings.capacityBytes);
  const cache = new ReplicaCache({ settings, locker, slots, clock: env.clock, log: env.log });
  publish(metrics, cache);
  return cache;
}

function lockerFor(capacityBytes: number): MemoryLocker {
  const { key } = options.maxLockedBytes;
  if (process.platform !== 'linux') throw new StartRefused(`Replicas can be cached only on Linux. Set ${key} to 0`);
  const locker = systemMemoryLocker();
  if (capacityBytes <= locker.limitBytes) return locker;
  throw new StartRefused(
    `${key} is ${capacityBytes} bytes, but this process may lock only ${locker.limitBytes} (RLIMIT_MEMLOCK). ` +
      'Raise "ulimit -l" or LimitMEMLOCK of its systemd unit, or lower the setting',
  );
}

function publish(metrics: Metrics, cache: ReplicaCache): void {
  const { counters } = cache;
  metrics.measure(
    'rfs_datanode_cache_capacity_bytes',
    'Memory that may be locked for cached replicas.',
    () => cache.capacityBytes,
  );
  metrics.measure('rfs_datanode_cache_used_bytes', 'Memory that is locked for cached replicas.', () => cache.usedBytes);
  metrics.measure('rfs_datanode_cached_replicas', 'Replicas that are locked in memory.', () => cache.blocks.size);
  metrics.measureTotal(
    'rfs_datanode_cache_failures_total',
    'Cache commands that failed.',
    () => counters.failedToCache,
  );
}
