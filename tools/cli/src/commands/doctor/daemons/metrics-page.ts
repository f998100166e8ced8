import { describeFetchError, type HttpClient } from '@rfs/client/http';

const TIMEOUT_MS = 3000;

/** The metrics of a daemon, or why they are unknown. */
export async function fetchMetrics(url: URL, http: HttpClient): Promise<{ host: string; metrics: string } | string> {
  const { host } = url;
  try {
    const response = await http.fetch(url, { signal: AbortSignal.timeout(TIMEOUT_MS) });
    const metrics = await response.text();
    if (response.ok) return { host, metrics };
    // Apache's datanodes have neither this page nor workers.
    return response.status === 404 ? { host, metrics: '' } : `${host} responded with status ${response.status}`;
  } catch (error) {
    return `${host}: ${describeFetchError(error as Error)}`;
  }
}

/**
 * The sum of the series of a metric in Prometheus's text format; 0 if there is none.
 * @param labels a regular expression for the text between the braces
 */
export function sumOfMetric(metrics: string, name: string, labels = '.*'): number {
  const series = metrics.matchAll(new RegExp(`^${name}(?:\\{${labels}\\})? (\\S+)$`, 'gm'));
  return [...series].reduce((sum, [, value]) => sum + Number(value), 0);
}
