import { readFile } from 'node:fs/promises';
import { minOf } from '../collections/index.js';
import { type Clock, PeriodicTask } from '../env/index.js';
import type { Lifecycle } from '../lifecycle/index.js';
import type { Logger } from '../log/index.js';
import type { Metrics } from '../metrics/index.js';
import type { CertificateWatcher } from './certificate-watcher.js';
import { nextExpiryMs } from './issuers.js';
import { loadTrustedCertificates } from './trust-store.js';

const DAY_MS = 86_400_000;
const FILE_CHECK_MS = 3_600_000;

/** Operators are warned this long before a certificate expires. The alert RfsCertificateExpiring has the same period. */
export const CERTIFICATE_WARNING_MS = 30 * DAY_MS;

/** The certificates of a process, by their purposes. */
type Certificates = Readonly<Record<string, CertificateWatcher | undefined>>;

/** A trust store, or another file with certificates that no `CertificateWatcher` follows. */
export interface CertificateFile {
  readonly path: string | undefined;
  readonly password?: () => string | undefined;
}

interface MonitorEnv {
  readonly certificates?: Certificates;
  readonly clock: Clock;
  readonly log: Pick<Logger, 'warn'>;
}

/** When the first of the certificates expires, in ms since 1970; undefined if there are none. */
export function firstCertificateExpiryMs(certificates: Certificates = {}): number | undefined {
  const times = Object.values(certificates).flatMap((each) => each?.expiryMs ?? []);
  return times.length === 0 ? undefined : minOf(times);
}

/** Adds the metric with the expiry of each certificate. */
export function measureCertificateExpiry(
  metrics: Metrics,
  certificates: Readonly<Record<string, { readonly expiryMs: number } | undefined>> = {},
): void {
  metrics.measureEach(
    'rfs_certificate_expiry_timestamp_seconds',
    'When a certificate of this process or its CA expires, in seconds since 1970',
    'certificate',
    () => Object.entries(certificates).flatMap(([purpose, each]) => (each ? [[purpose, each.expiryMs / 1000]] : [])),
  );
}

/**
 * Adds the metric, and logs a warning each day and at each renewal while a certificate is about to expire.
 * @param files by their purposes. They are read, and warned of, every hour
 */
export function monitorCertificateExpiry(
  metrics: Metrics,
  env: MonitorEnv,
  lifecycle: Pick<Lifecycle, 'add'>,
  files: Readonly<Record<string, CertificateFile>> = {},
): void {
  const { certificates = {}, clock, log } = env;
  const measured: Record<string, { readonly expiryMs: number } | undefined> = { ...certificates };
  measureCertificateExpiry(metrics, measured);
  const repeat = (intervalMs: number, names: string, check: () => Promise<void>): PeriodicTask => {
    const onFailure = (error: Error) => log.warn('the expiry of a certificate is unknown', { files: names, error });
    const task = new PeriodicTask(clock, intervalMs, check, { onFailure }).runNow();
    lifecycle.add('certificate expiry', () => task.stop());
    return task;
  };
  for (const certificate of Object.values(certificates)) {
    if (certificate === undefined) continue;
    const check = repeat(DAY_MS, certificate.names, () =>
      certificate.loadIssuers().finally(() => warnOfExpiry(env, certificate.names, certificate.expiryMs)),
    );
    lifecycle.add(
      'certificate renewals',
      certificate.onChange(() => check.runNow()),
    );
  }
  for (const [purpose, { path, password }] of Object.entries(files)) {
    if (path === undefined) continue;
    repeat(FILE_CHECK_MS, path, async () => {
      const expiryMs = nextExpiryMs(await loadTrustedCertificates(await readFile(path), password?.()), clock.nowMs());
      measured[purpose] = expiryMs === undefined ? undefined : { expiryMs };
      if (expiryMs !== undefined) warnOfExpiry(env, path, expiryMs);
    });
  }
}

function warnOfExpiry({ clock, log }: MonitorEnv, files: string, expiryMs: number): void {
  const leftMs = expiryMs - clock.nowMs();
  if (leftMs >= CERTIFICATE_WARNING_MS) return;
  const state = leftMs > 0 ? 'expires soon' : 'has expired';
  log.warn(`a certificate or its CA ${state}; replace the files`, { files, expiry: new Date(expiryMs).toISOString() });
}
