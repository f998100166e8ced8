import { shortCount, sizeText } from '../parts/index.js';
import { BYTE_STEPS, Chart, type ChartKind, WHOLE_STEPS } from './chart.jsx';
import type { Measurements } from './measurements.js';

const perSecond = (bytes: number) => `${sizeText(bytes)}/s`;
const milliseconds = (ms: number) => `${ms >= 10 ? Math.round(ms) : Number(ms.toFixed(1))} ms`;

const KINDS: readonly ChartKind[] = [
  { title: 'Operations', lines: { operations: 'ops/s' }, write: shortCount },
  { title: 'Latency', lines: { latencyP50Ms: 'p50', latencyP99Ms: 'p99' }, write: milliseconds },
  { title: 'Throughput', lines: { bytesRead: 'read', bytesWritten: 'written' }, write: perSecond, steps: BYTE_STEPS },
  { title: 'Transfers', lines: { transfers: 'concurrent' }, write: shortCount, steps: WHOLE_STEPS },
  {
    title: 'Blocks',
    lines: { underReplicated: 'under-replicated', missing: 'missing' },
    write: shortCount,
    steps: WHOLE_STEPS,
  },
  { title: 'Used space', lines: { usedBytes: 'all replicas' }, write: sizeText, steps: BYTE_STEPS },
  { title: 'Number of files', lines: { files: 'files' }, write: shortCount, steps: WHOLE_STEPS },
];

/** One chart for each kind that was measured. */
export function Charts({ data }: { readonly data: Measurements }) {
  const kinds = KINDS.filter(({ lines }) => Object.keys(lines).every((name) => name in data.series));
  if (kinds.length === 0) return <p class="muted">No measurements are available.</p>;
  return (
    <>
      {kinds.map((kind) => (
        <Chart key={kind.title} kind={kind} data={data} />
      ))}
    </>
  );
}
