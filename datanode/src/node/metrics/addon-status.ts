import type { Logger } from '@rfs/base/log';
import type { Metrics } from '@rfs/base/metrics';
import { addonUnavailableReason } from '@rfs/base/system';

/** Reports whether the datanode has the native addon: in a metric, which `rfs doctor` reads, and without it in the log. */
export function reportNativeAddonStatus(metrics: Metrics, log: Logger): void {
  metrics.measure(
    'rfs_native_addon_loaded',
    '1 with the native addon, and 0 with the portable implementation, which needs more CPU time',
    () => Number(addonUnavailableReason === undefined),
  );
  if (addonUnavailableReason === undefined) return;
  log.warn('the native addon is not loaded, so transfers are slower; see docs/reference/native-addon.md', {
    reason: addonUnavailableReason,
  });
}
