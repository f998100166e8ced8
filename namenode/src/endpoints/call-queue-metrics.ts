import type { Metrics } from '@rfs/base/metrics';
import type { FairCallQueue } from '../routing/index.js';

/** Adds the metrics of the call queue. */
export function watchCallQueue(metrics: Metrics, queue: FairCallQueue): void {
  metrics.measure('rfs_call_queue_length', 'Calls of clients that wait for their turn', () => queue.length);
  metrics.measure('rfs_throttled_users', 'Users whom an operator has throttled', () => queue.throttles.size);
  metrics.measureTotal('rfs_call_queue_calls_total', 'Calls that have begun, with or without waiting', () =>
    queue.total('calls'),
  );
  metrics.measureTotal(
    'rfs_call_queue_wait_seconds_total',
    'Time that these calls waited for their turn',
    () => queue.total('waitedMs') / 1000,
  );
  metrics.measureTotal('rfs_call_queue_refused_total', 'Calls refused because too many of their user waited', () =>
    queue.total('refused'),
  );
}
