import { useState } from 'preact/hooks';
import { type BalancerStatus, getJson, postJson, superuserRequiredReason } from '../api/index.js';
import { formatBytes, formatDuration, InlineSaveForm, useRefreshTick, useRequest } from '../shared/index.js';

const READ_EVERY_MS = 5000;

/** The spread of disk usage across datanodes, and the balancer's controls. */
export function BalancerSection() {
  const [refreshCount, setRefreshCount] = useState(0);
  const [threshold, setThreshold] = useState('10');
  const ticks = useRefreshTick(READ_EVERY_MS);
  const { value, failure } = useRequest(() => getJson<BalancerStatus>('/balance'), ['', ticks, refreshCount]);
  if (failure !== undefined) return <p class="failure">{failure}</p>;
  if (value === undefined) return null;
  const { running, spreadPercent: spread, result } = value;
  const run = async () => {
    await postJson('/balance', running ? { run: false } : { run: true, threshold: Number(threshold) });
    setRefreshCount(refreshCount + 1);
  };
  return (
    <section class="balance" aria-labelledby="balance-title">
      <h2 id="balance-title">Balancer</h2>
      {spread !== null && (
        <p>
          DFS usage per datanode: min {percent(spread.min)}, median {percent(spread.median)}, max {percent(spread.max)}.
        </p>
      )}
      {running ? <p role="status">{progressText(value)}</p> : result !== null && <p class="muted">{result}</p>}
      <InlineSaveForm action={running ? 'Stop' : 'Start balancing'} refusal={superuserRequiredReason()} run={run}>
        {!running && (
          <label>
            Threshold (percentage points from the average)
            <input
              type="number"
              min={1}
              max={100}
              value={threshold}
              onInput={(event) => setThreshold(event.currentTarget.value)}
            />
          </label>
        )}
      </InlineSaveForm>
    </section>
  );
}

function progressText({ movedBytes, leftBytes, startedMs }: BalancerStatus): string {
  const since = startedMs === null ? '' : ` in ${formatDuration(Date.now() - startedMs)}`;
  const left = leftBytes === null ? '' : `, ${formatBytes(leftBytes)} left`;
  return `${formatBytes(movedBytes)} moved${since}${left}.`;
}

function percent(value: number): string {
  return `${value.toFixed(1)}\u00a0%`;
}
