import { useState } from 'preact/hooks';
import { type Balance, change, getJson, superuserOnly } from '../api/index.js';
import { durationText, SmallForm, sizeText, useAnswer, useTicks } from '../parts/index.js';

const READ_EVERY_MS = 5000;

/** The spread of disk usage across datanodes, and the balancer's controls. */
export function BalanceSection() {
  const [asked, setAsked] = useState(0);
  const [threshold, setThreshold] = useState('10');
  const ticks = useTicks(READ_EVERY_MS);
  const { value, failure } = useAnswer(() => getJson<Balance>('/balance'), ['', ticks, asked]);
  if (failure !== undefined) return <p class="failure">{failure}</p>;
  if (value === undefined) return null;
  const { running, spreadPercent: spread, result } = value;
  const run = async () => {
    await change('/balance', running ? { run: false } : { run: true, threshold: Number(threshold) });
    setAsked(asked + 1);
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
      <SmallForm action={running ? 'Stop' : 'Start balancing'} refusal={superuserOnly()} run={run}>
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
      </SmallForm>
    </section>
  );
}

function progressText({ movedBytes, leftBytes, startedMs }: Balance): string {
  const since = startedMs === null ? '' : ` in ${durationText(Date.now() - startedMs)}`;
  const left = leftBytes === null ? '' : `, ${sizeText(leftBytes)} left`;
  return `${sizeText(movedBytes)} moved${since}${left}.`;
}

function percent(value: number): string {
  return `${value.toFixed(1)}\u00a0%`;
}
