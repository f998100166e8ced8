import type { Metrics } from '@rfs/base/metrics';
import type { FairCallQueue } from '../routing/index.js';

/** Adds the metrics of the call queue. */
export function registerCallQueueMetrics(metrics: Metrics, queue: FairCallQueue): void {
  metrics.measure(
    'rfs_call_queue_length',
    'Client calls waiting in the call queue',
    () => queue.length + queue.lengthOnWorkers,
  );
  metrics.measure('rfs_throttled_users', 'Users whom an operator has throttled', () => queue.throttles.size);
  metrics.measureTotal('rfs_call_queue_calls_total', 'Calls that have started, whether or not they were queued', () =>
    queue.total('calls'),
  );
  metrics.measureTotal(
    'rfs_call_queue_wait_seconds_total',
    'Time that calls spent in the call queue',
    () => queue.total('waitedMs') / 1000,
  );
  metrics.measureTotal(
    'rfs_call_queue_refused_total',
    'Calls rejected because their user had too many queued calls',
    () => queue.total('refused'),
  );
}
