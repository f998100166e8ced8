import type { HttpClient } from '@rfs/client/http';
import { adviceFinding, type DoctorFinding, okFinding } from '../../../contract/index.js';
import { fetchLiveDatanodePorts } from '../cluster/cluster.js';
import { missingAddonFindings } from './addon.js';
import { fetchMetrics, sumOfMetric } from './metrics-page.js';

const MAX_DATANODES = 200;
/** More workers than this for each core only cost memory. */
const WORKERS_PER_CORE = 2;
/** Workers with at least this average utilization since startup are a bottleneck at peak load. */
const BUSY_SHARE = 0.5;

/** A daemon with worker threads. */
interface Threaded {
  /** Begins a sentence, such as `The datanode dn1:9864`. */
  readonly name: string;
  /** The setting for the number of its workers. */
  readonly key: string;
}

/** Checks the worker threads and the native addon of the first live datanodes. Without a datanode there is no finding. */
export async function checkDatanodeWorkers(
  authority: string,
  http: HttpClient,
  nowMs: number,
): Promise<readonly DoctorFinding[]> {
  const datanodes = (await fetchLiveDatanodePorts(authority, http)).slice(0, MAX_DATANODES);
  const pages = await Promise.all(
    datanodes.map(({ host, name, port }) =>
      fetchMetrics(http.urlOf({ host: http.scheme === 'https' ? name : host, port }, '/metrics'), http),
    ),
  );
  const found = summarizeWorkerFindings(
    pages.map((page) =>
      typeof page === 'string'
        ? page
        : workerThreadFindings({ name: `The datanode ${page.host}`, key: 'rfs.datanode.workers' }, page.metrics, nowMs),
    ),
  );
  if (found.length === 0 && datanodes.length > 0) {
    found.push(
      okFinding(
        `No worker thread has failed, and the number of workers suits the number of cores (datanodes checked: ${datanodes.length}).`,
      ),
    );
  }
  return [...found, ...missingAddonFindings(pages.filter((page) => typeof page !== 'string'))];
}

/** The problems of one daemon's workers, or why they are unknown. `url` is that of its metrics. */
export async function fetchWorkerFindings(
  daemon: Threaded,
  url: URL,
  http: HttpClient,
  nowMs: number,
): Promise<DoctorFinding[] | string> {
  const page = await fetchMetrics(url, http);
  return typeof page === 'string' ? page : workerThreadFindings(daemon, page.metrics, nowMs);
}

/** All daemons that could not be queried yield one finding, because they usually have one cause. */
export function summarizeWorkerFindings(results: readonly (DoctorFinding[] | string)[]): DoctorFinding[] {
  const found = results.flatMap((reply) => (typeof reply === 'string' ? [] : reply));
  const reasons = results.filter((reply) => typeof reply === 'string');
  if (reasons.length === 0) return found;
  const text = `The worker threads of ${reasons.length} of ${results.length} daemons were not checked (${reasons[0]}).`;
  return [
    ...found,
    adviceFinding(
      text,
      'Run rfs doctor on a machine that can reach their HTTP ports, as a user who can read /metrics.',
    ),
  ];
}

/** @param metrics in the text format of Prometheus */
export function workerThreadFindings({ name, key }: Threaded, metrics: string, nowMs: number): DoctorFinding[] {
  const sumOf = (metric: string): number => sumOfMetric(metrics, metric);
  const [workers, cores, lost] = [sumOf('rfs_workers'), sumOf('rfs_usable_cores'), sumOf('rfs_workers_lost_total')];
  const busy = sumOf('rfs_worker_busy_seconds_total') / workers / (nowMs / 1000 - sumOf('process_start_time_seconds'));
  const found: DoctorFinding[] = [];
  if (lost > 0) {
    const text = `${name} has lost worker threads since it started (${lost}), and their connections were closed.`;
    found.push(adviceFinding(text, 'Look for "a worker thread is lost" in its log, and report the cause.'));
  }
  const sizes = `${name} has worker threads: ${workers}, and cores: ${cores}.`;
  if (workers > cores * WORKERS_PER_CORE) {
    found.push(
      adviceFinding(
        `${sizes} The excess workers only consume memory.`,
        `Lower or remove ${key}, and restart the datanode.`,
      ),
    );
  } else if (workers < cores - 1 && busy > BUSY_SHARE) {
    const text = `${sizes} The workers were busy for ${Math.round(busy * 100)} % of the time.`;
    found.push(adviceFinding(text, `Raise ${key}, and restart the datanode.`));
  }
  return found;
}
