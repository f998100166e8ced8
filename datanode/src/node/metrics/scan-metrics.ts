import { type Metrics, publishOverdueScans } from '@rfs/base/metrics';
import type { ScanCounters, Scanners } from '../../scanner/index.js';

const SCAN_METRICS: readonly (readonly [name: string, help: string, counter: keyof ScanCounters])[] = [
  ['verified_total', 'Replicas that the block scanner has read and found good.', 'verified'],
  ['verified_bytes_total', 'Bytes that the block scanner has read and found good.', 'verifiedBytes'],
  ['damaged_total', 'Replicas that the block scanner has found corrupt.', 'damaged'],
  ['unread_total', 'Replicas that the block scanner could not read.', 'unread'],
  ['rounds_total', 'How many times the block scanner has read all replicas of a volume.', 'rounds'],
  ['missing_total', 'Replicas whose files were missing on disk.', 'missing'],
  ['found_total', 'Replicas on disk that the datanode did not know.', 'found'],
  ['mismatched_total', 'Replicas with an unexpected length or generation stamp, or without checksums.', 'mismatched'],
  ['removed_total', 'Removed files that belonged to no replica.', 'removed'],
];

/**
 * Publishes the metrics of the scanners.
 * @param scanners undefined until the replicas are open
 */
export function publishScanMetrics(metrics: Metrics, scanners: () => Scanners | undefined): void {
  for (const [name, help, counter] of SCAN_METRICS) {
    metrics.measureTotal(`rfs_datanode_scan_${name}`, help, () => scanners()?.counters[counter] ?? 0);
  }
  publishOverdueScans(metrics, () => scanners()?.overdueMs ?? {});
}
