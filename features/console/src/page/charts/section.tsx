import { useState } from 'preact/hooks';
import { getJson, type History, overview } from '../api/index.js';
import { later, useAnswer, useTicks } from '../parts/index.js';
import { type Range, useHistory } from './history.js';
import { type Measurements, measurements } from './measurements.js';

/** The chart code is loaded while the measurements are fetched. */
const Charts = later(async () => (await import('./grid.jsx')).Charts);

const NODE_READ_EVERY_MS = 10_000;

/** The charts of the cluster. */
export function ClusterCharts() {
  const [range, setRange] = useState<Range>('hour');
  const nameservice = overview.value?.nameservice;
  const title = nameservice ? `Metrics of ${nameservice}` : undefined;
  return (
    <OverTime
      title={title}
      data={useHistory(range)}
      ranges={['hour', 'day', 'month']}
      range={range}
      choose={setRange}
    />
  );
}

/** The charts of one namenode or datanode. */
export function NodeCharts({ name }: { readonly name: string }) {
  const [range, setRange] = useState<Range>('hour');
  const path = `/node/history?${new URLSearchParams({ name, range })}`;
  const { value } = useAnswer(
    async () => measurements(await getJson<History>(path)),
    [path, useTicks(NODE_READ_EVERY_MS)],
  );
  return <OverTime data={value} ranges={['hour', 'day']} range={range} choose={setRange} />;
}

interface OverTimeProps {
  readonly title?: string | undefined;
  readonly data: Measurements | undefined;
  readonly ranges: readonly Range[];
  readonly range: Range;
  readonly choose: (range: Range) => void;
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
