import { minOf } from '../collections/index.js';
import { type Clock, PeriodicTask } from '../env/index.js';
import type { Lifecycle } from '../lifecycle/index.js';
import type { Logger } from '../log/index.js';
import type { Metrics } from '../metrics/index.js';
import type { CertificateWatcher } from './certificate-watcher.js';

const DAY_MS = 86_400_000;

/** Operators are warned this long before a certificate expires. The alert RfsCertificateExpiring has the same period. */
export const CERTIFICATE_WARNING_MS = 30 * DAY_MS;

/** The certificates of a process, by their purposes. */
type Certificates = Readonly<Record<string, CertificateWatcher | undefined>>;

/** When the first of the certificates expires, in ms since 1970; undefined if there are none. */
export function firstCertificateExpiryMs(certificates: Certificates = {}): number | undefined {
  const times = Object.values(certificates).flatMap((each) => each?.expiryMs ?? []);
  return times.length === 0 ? undefined : minOf(times);
}

/** Adds the metric with the expiry of each certificate. */
export function measureCertificateExpiry(metrics: Metrics, certificates: Certificates = {}): void {
  metrics.measureEach(
    'rfs_certificate_expiry_timestamp_seconds',
    'When a certificate of this process or its CA expires, in seconds since 1970',
    'certificate',
    () => Object.entries(certificates).flatMap(([purpose, each]) => (each ? [[purpose, each.expiryMs / 1000]] : [])),
  );
}

/** Adds the metric, and logs a warning each day and at each renewal while a certificate is about to expire. */
export function monitorCertificateExpiry(
  metrics: Metrics,
  {
    certificates = {},
    clock,
    log,
  }: { readonly certificates?: Certificates; readonly clock: Clock; readonly log: Pick<Logger, 'warn'> },
  lifecycle: Pick<Lifecycle, 'add'>,
): void {
  measureCertificateExpiry(metrics, certificates);
  for (const certificate of Object.values(certificates)) {
    if (certificate === undefined) continue;
    const check = new PeriodicTask(clock, DAY_MS, () => {
      const { expiryMs, names: files } = certificate;
      const leftMs = expiryMs - clock.nowMs();
      if (leftMs >= CERTIFICATE_WARNING_MS) return;
      const state = leftMs > 0 ? 'expires soon' : 'has expired';
      log.warn(`a certificate or its CA ${state}; replace the files`, {
        files,
        expiry: new Date(expiryMs).toISOString(),
      });
    }).runNow();
    const unwatch = certificate.onChange(() => check.runNow());
    lifecycle.add('certificate expiry', () => {
      unwatch();
      check.stop();
    });
  }
}
