import { useEffect, useState } from 'preact/hooks';
import { getJson, latestMetricsSample, type MetricsHistory } from '../api/index.js';
import { appendSample, historyToTimeSeries, type TimeSeriesData } from './time-series.js';

export type HistoryTimeRange = 'hour' | 'day' | 'month';

const POINTS = 360;
const READ_EVERY_MS = 60_000;

/** The metrics history, extended with new samples while the page is open; undefined before the first response. */
export function useMetricsHistory(range: HistoryTimeRange): TimeSeriesData | undefined {
  const [found, setFound] = useState<TimeSeriesData & { readonly range: HistoryTimeRange }>();
  useEffect(() => {
    let isCurrent = true;
    const read = async () => {
      const history = await getJson<MetricsHistory>(`/history?range=${range}&points=${POINTS}`);
      if (isCurrent) setFound({ ...historyToTimeSeries(history), range });
    };
    // The charts keep their data. The banner above the page reports the unresponsive namenode.
    const attempt = () => void read().catch(() => undefined);
    attempt();
    const timer = setInterval(attempt, READ_EVERY_MS);
    const stop = latestMetricsSample.subscribe((newest) => {
      // A namenode that finds no leader sends samples too, but these are not those of the cluster.
      if (range === 'hour' && newest !== undefined && newest.underReplicated !== null)
        setFound((before) => (before?.range === range ? { ...appendSample(before, newest), range } : before));
    });
    return () => {
      isCurrent = false;
      clearInterval(timer);
      stop();
    };
  }, [range]);
  return found?.range === range ? found : undefined;
}
