import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { type TopActivityReport as Answer, encodePath, getJson } from '../api/index.js';
import { formatCount, useRefreshTick, useRequest } from '../shared/index.js';

const READ_EVERY_MS = 5000;
const MINUTES = [1, 5, 25];
const SHOWN = 8;

/** The users, jobs, operations and directories with the most namenode calls in the last minutes. */
export function TopActivitySection() {
  const [minutes, setMinutes] = useState(5);
  const ticks = useRefreshTick(READ_EVERY_MS);
  const { value, failure } = useRequest(() => getJson<Answer>(`/busiest?minutes=${minutes}`), [minutes, ticks]);
  return (
    <section aria-labelledby="busiest-title">
      <header class="admin-line">
        <h2 id="busiest-title">Top namenode calls</h2>
        <fieldset class="switch" aria-label="Time window">
          {MINUTES.map((each) => (
            <button key={each} type="button" aria-pressed={each === minutes} onClick={() => setMinutes(each)}>
              {each} min
            </button>
          ))}
        </fieldset>
      </header>
      {failure !== undefined && <p class="failure">{failure}</p>}
      {value?.unreachable.map((address) => (
        <p key={address} class="muted">
          The namenode at {address} does not respond, so its calls are not counted.
        </p>
      ))}
      {value?.throttles.map(({ user, callsPerSecond }) => (
        <p key={user}>
          {user} is throttled to {formatCount(callsPerSecond)} calls per second. <code>rfs throttle {user} off</code>{' '}
          removes the limit.
        </p>
      ))}
      <div class="busiest">
        <Top title="Users" entries={value?.users.map(({ name, count }) => [name, name, count])} />
        <Top title="Jobs" entries={value?.jobs.map(({ name, count }) => [name, name, count])} />
        <Top title="Operations" entries={value?.operations.map(({ name, count }) => [name, name, count])} />
        <Top
          title="Directories"
          entries={value?.directories.map(({ path, count }) => [
            path,
            <a key={path} href={`/files${encodePath(path)}`}>
              {path}
            </a>,
            count,
          ])}
        />
      </div>
    </section>
  );
}

interface TopProps {
  readonly title: string;
  /** A key, what is shown, and its calls. */
  readonly entries: readonly (readonly [string, ComponentChildren, number])[] | undefined;
}

function Top({ title, entries = [] }: TopProps) {
  const most = entries[0]?.[2] ?? 1;
  return (
    <div>
      <h3>{title}</h3>
      {entries.length === 0 && <p class="muted">No calls.</p>}
      <ol class="top">
        {entries.slice(0, SHOWN).map(([key, shown, count]) => (
          <li key={key}>
            <i style={{ width: `${(100 * count) / most}%` }} />
            <span>{shown}</span>
            <b>{formatCount(count)}</b>
          </li>
        ))}
      </ol>
    </div>
  );
}
