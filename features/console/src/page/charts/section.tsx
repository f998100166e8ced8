import { useState } from 'preact/hooks';
import { getJson, liveOverview, type MetricsHistory } from '../api/index.js';
import { lazyComponent, useRefreshTick, useRequest } from '../shared/index.js';
import { type HistoryTimeRange, useMetricsHistory } from './history.js';
import { historyToTimeSeries, type TimeSeriesData } from './time-series.js';

/** The chart code is loaded while the measurements are fetched. */
const Charts = lazyComponent(async () => (await import('./grid.jsx')).ChartGrid);

const NODE_READ_EVERY_MS = 10_000;

/** The charts of the cluster. */
export function ClusterCharts() {
  const [range, setRange] = useState<HistoryTimeRange>('hour');
  const nameservice = liveOverview.value?.nameservice;
  const title = nameservice ? `Metrics of ${nameservice}` : undefined;
  return (
    <OverTime
      title={title}
      data={useMetricsHistory(range)}
      ranges={['hour', 'day', 'month']}
      range={range}
      choose={setRange}
    />
  );
}

/** The charts of one namenode or datanode. */
export function NodeCharts({ name }: { readonly name: string }) {
  const [range, setRange] = useState<HistoryTimeRange>('hour');
  const path = `/node/history?${new URLSearchParams({ name, range })}`;
  const { value } = useRequest(
    async () => historyToTimeSeries(await getJson<MetricsHistory>(path)),
    [path, useRefreshTick(NODE_READ_EVERY_MS)],
  );
  return <OverTime data={value} ranges={['hour', 'day']} range={range} choose={setRange} />;
}

interface OverTimeProps {
  readonly title?: string | undefined;
  readonly data: TimeSeriesData | undefined;
  readonly ranges: readonly HistoryTimeRange[];
  readonly range: HistoryTimeRange;
  readonly choose: (range: HistoryTimeRange) => void;
}

function OverTime({ title = 'Metrics', data, ranges, range, choose }: OverTimeProps) {
  return (
    <section class="charts" aria-labelledby="charts-title">
      <header>
        <h2 id="charts-title">{title}</h2>
        <div class="switch">
          {ranges.map((each) => (
            <button key={each} type="button" aria-pressed={range === each} onClick={() => choose(each)}>
              Last {each}
            </button>
          ))}
        </div>
      </header>
      <div class="chart-grid">{data !== undefined && <Charts data={data} />}</div>
    </section>
  );
}
