import { formatBytes, formatCompactCount } from '../shared/index.js';
import { BYTE_AXIS_STEPS, type ChartDefinition, INTEGER_AXIS_STEPS, TimeSeriesChart } from './chart.jsx';
import type { TimeSeriesData } from './time-series.js';

const perSecond = (bytes: number) => `${formatBytes(bytes)}/s`;
const milliseconds = (ms: number) => `${ms >= 10 ? Math.round(ms) : Number(ms.toFixed(1))} ms`;

const KINDS: readonly ChartDefinition[] = [
  { title: 'Operations', lines: { operations: 'ops/s' }, write: formatCompactCount },
  { title: 'Latency', lines: { latencyP50Ms: 'p50', latencyP99Ms: 'p99' }, write: milliseconds },
  {
    title: 'Throughput',
    lines: { bytesRead: 'read', bytesWritten: 'written' },
    write: perSecond,
    steps: BYTE_AXIS_STEPS,
  },
  { title: 'Transfers', lines: { transfers: 'concurrent' }, write: formatCompactCount, steps: INTEGER_AXIS_STEPS },
  {
    title: 'Blocks',
    lines: { underReplicated: 'under-replicated', missing: 'missing' },
    write: formatCompactCount,
    steps: INTEGER_AXIS_STEPS,
  },
  { title: 'Used space', lines: { usedBytes: 'all replicas' }, write: formatBytes, steps: BYTE_AXIS_STEPS },
  { title: 'Number of files', lines: { files: 'files' }, write: formatCompactCount, steps: INTEGER_AXIS_STEPS },
];

/** One chart for each kind that was measured. */
export function ChartGrid({ data }: { readonly data: TimeSeriesData }) {
  const kinds = KINDS.filter(({ lines }) => Object.keys(lines).every((name) => name in data.series));
  if (kinds.length === 0) return <p class="muted">No measurements are available.</p>;
  return (
    <>
      {kinds.map((kind) => (
        <TimeSeriesChart key={kind.title} kind={kind} data={data} />
      ))}
    </>
  );
}
