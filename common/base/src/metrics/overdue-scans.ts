import type { Metrics } from './metrics.js';

/** Publishes how late a daemon's background scans are. `read` returns the `roundOverdueMs` of each, by its name. */
export function publishOverdueScans(metrics: Metrics, read: () => Readonly<Record<string, number>>): void {
  metrics.measureEach(
    'rfs_scan_overdue_seconds',
    'Time by which the round of a scan (block, directory, parity or scrub) exceeds twice the time that its settings imply',
    'scan',
    () => Object.fromEntries(Object.entries(read()).map(([scan, overdueMs]) => [scan, overdueMs / 1000])),
  );
}
