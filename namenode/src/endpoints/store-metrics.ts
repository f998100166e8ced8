import type { Metrics } from '@rfs/base/metrics';
import { checkpointLag, type RemoteStoreStatus } from '../store/index.js';

type Reading = readonly [name: string, help: string, read: (status: RemoteStoreStatus) => number];

const READINGS: readonly Reading[] = [
  ['rfs_store_available', '1 while the remote store responds in time', ({ error }) => Number(error === undefined)],
  ['rfs_store_checkpoint_lag', 'Applied entries that are not yet in the remote store', checkpointLag],
  ['rfs_store_buffer_bytes', 'Changes waiting for a checkpoint', (s) => s.bufferBytes],
  ['rfs_store_buffer_limit_bytes', 'rfs.store.buffer-bytes', (s) => s.maxBufferBytes],
  ['rfs_store_cache_bytes', 'Rows in the cache', (s) => s.cacheBytes],
  ['rfs_store_cache_limit_bytes', 'rfs.store.cache-bytes', (s) => s.maxCacheBytes],
  ['rfs_store_cache_hits_total', 'Reads that hit the cache', (s) => s.hits],
  ['rfs_store_cache_misses_total', 'Reads that missed the cache', (s) => s.misses],
  ['rfs_store_reads_total', 'Round trips that read from the remote store', (s) => s.reads],
  ['rfs_store_read_seconds_total', 'Duration of read round trips to the remote store', (s) => s.readMs / 1000],
  ['rfs_store_checkpoints_total', 'Attempts to write a checkpoint', (s) => s.checkpoints],
  ['rfs_store_checkpoint_seconds_total', 'Duration of checkpoint attempts', (s) => s.checkpointMs / 1000],
  ['rfs_store_errors_total', 'Reads and checkpoints that failed', (s) => s.errors],
];

/** Adds the metrics of a remote store. */
export function registerRemoteStoreMetrics(metrics: Metrics, store: { status(): RemoteStoreStatus }): void {
  for (const [name, help, read] of READINGS) {
    if (name.endsWith('_total')) metrics.measureTotal(name, help, () => read(store.status()));
    else metrics.measure(name, help, () => read(store.status()));
  }
}
