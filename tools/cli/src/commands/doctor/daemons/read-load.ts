import { type Clock, pause } from '@rfs/base/env';
import { configuredHttpAddresses, type HttpClient } from '@rfs/client/http';
import { WORKER_METHODS } from '@rfs/namenode/workers';
import { adviceFinding, type DoctorFinding } from '../../../contract/index.js';
import { fetchMetrics, sumOfMetric } from './metrics-page.js';

const SAMPLE_MS = 1000;
// The alert RfsReadsSaturateNamenode has the same thresholds.
const SATURATED_SHARE = 0.8;
/** With a lower share of all calls, changes and reports take most of the time. */
const MIN_READ_SHARE = 0.75;
/** With fewer reads, something other than calls keeps the thread busy. */
const MIN_READS_PER_SECOND = 1000;
/** The main thread needs one core, and the store's writer, the garbage collector and the kernel share another. */
const RESERVED_CORES = 2;
/** A single worker would be nearly as busy as the main thread is without it. */
const MIN_WORKERS = 2;
/** The main thread cannot keep more of them busy. */
const MAX_WORKERS = 8;
const CALLS = 'rfs_rpc_call_seconds_count';

/**
 * Finds the namenodes without worker threads whose main thread is saturated by reads now. A namenode that does not respond has its own
 * finding, and so does a user who may not read metrics.
 */
export async function checkReadLoad(authority: string, http: HttpClient, clock: Clock): Promise<DoctorFinding[]> {
  const check = async (url: URL): Promise<DoctorFinding[]> => {
    const before = await fetchMetrics(url, http);
    const beganMs = clock.monotonicMs();
    // A namenode that has hardly been read is not worth the wait.
    if (typeof before === 'string' || readsOf(before.metrics) < MIN_READS_PER_SECOND) return [];
    await pause(clock, SAMPLE_MS);
    const after = await fetchMetrics(url, http);
    const seconds = (clock.monotonicMs() - beganMs) / 1000;
    return typeof after === 'string' ? [] : readLoadFindings(url.host, before.metrics, after.metrics, seconds);
  };
  const addresses = configuredHttpAddresses(authority, http.options.config);
  return (await Promise.all(addresses.map((address) => check(http.urlOf(address, '/metrics'))))).flat();
}

/** Compares two pages of a namenode's metrics, which are `seconds` apart. */
export function readLoadFindings(host: string, before: string, after: string, seconds: number): DoctorFinding[] {
  const rateOf = (metric: string): number => (sumOfMetric(after, metric) - sumOfMetric(before, metric)) / seconds;
  const busy = Math.min(1, rateOf('rfs_main_thread_busy_seconds_total'));
  const reads = (readsOf(after) - readsOf(before)) / seconds;
  const isSaturated = busy > SATURATED_SHARE && reads > MIN_READS_PER_SECOND && reads > MIN_READ_SHARE * rateOf(CALLS);
  if (!isSaturated || sumOfMetric(after, 'rfs_workers') > 0) return [];
  const cores = sumOfMetric(after, 'rfs_usable_cores');
  const workers = Math.min(cores - RESERVED_CORES, MAX_WORKERS);
  return [
    adviceFinding(
      `Reads saturate the main thread of the namenode ${host}: it is ${Math.round(100 * busy)} % busy with ${Math.round(reads)} reads per second.`,
      workers >= MIN_WORKERS
        ? `Set rfs.namenode.rpc.workers to ${workers}, and restart the namenode.`
        : `Give the namenode at least ${RESERVED_CORES + MIN_WORKERS} cores instead of ${cores}, and set rfs.namenode.rpc.workers to the number of cores minus ${RESERVED_CORES}.`,
    ),
  ];
}

/** The number of calls that workers could have served. */
function readsOf(metrics: string): number {
  return sumOfMetric(metrics, CALLS, `method="ClientProtocol\\.(?:${WORKER_METHODS.join('|')})"`);
}
