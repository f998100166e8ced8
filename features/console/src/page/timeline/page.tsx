import { UserRound } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { getJson, type TimelineEvent } from '../api/index.js';
import {
  formatCountWithNoun,
  formatDateTime,
  nodePageUrl,
  SeverityIcon,
  useRefreshTick,
  useRequest,
} from '../shared/index.js';

const READ_EVERY_MS = 3000;
const FIRST_EVENTS = 200;

const KINDS: Readonly<Record<TimelineEvent['kind'], string>> = {
  namenode: 'Namenodes',
  datanode: 'Datanodes',
  disk: 'Disks',
  data: 'Data',
  'safe-mode': 'Safe mode',
  action: 'Operators',
};

function useEvents(query: Readonly<Record<string, string>>) {
  const path = `/timeline?${new URLSearchParams(query)}`;
  const read = async () => (await getJson<{ events: readonly TimelineEvent[] }>(path)).events;
  return useRequest(read, [path, useRefreshTick(READ_EVERY_MS)]);
}

/** What has happened in the cluster, and who did it. */
export function TimelinePage() {
  const [kind, setKind] = useState('');
  const [filter, setFilter] = useState('');
  const [all, setAll] = useState(false);
  const { value = [], failure } = useEvents({});
  const wanted = filter.trim().toLowerCase();
  const found = value.filter(
    (event) =>
      (kind === '' || event.kind === kind) &&
      [event.text, event.user, event.node].join(' ').toLowerCase().includes(wanted),
  );
  return (
    <div class="page readable">
      <header class="page-title">
        <h1>Timeline</h1>
        <p class="muted">{formatCountWithNoun(found.length, 'event')}, newest first</p>
      </header>
      <div class="toolbar">
        <input
          type="search"
          placeholder="Filter by node, user or text"
          aria-label="Filter by node, user or text"
          value={filter}
          onInput={(event) => setFilter(event.currentTarget.value)}
        />
        <select aria-label="Kind of event" value={kind} onChange={(event) => setKind(event.currentTarget.value)}>
          <option value="">All kinds</option>
          {Object.entries(KINDS).map(([name, text]) => (
            <option key={name} value={name}>
              {text}
            </option>
          ))}
        </select>
      </div>
      {failure !== undefined && <p class="failure">{failure}</p>}
      <EventList events={all ? found : found.slice(0, FIRST_EVENTS)} />
      {!all && found.length > FIRST_EVENTS && (
        <button type="button" onClick={() => setAll(true)}>
          Show older events
        </button>
      )}
    </div>
  );
}

/** The newest events, of the cluster or of one node. */
export function RecentEvents({ node = '', limit }: { readonly node?: string; readonly limit: number }) {
  const { value, failure } = useEvents({ node, limit: String(limit) });
  if (value === undefined) return failure === undefined ? null : <p class="failure">{failure}</p>;
  return (
    <section class="recent" aria-labelledby="events-title">
      <header>
        <h2 id="events-title">Recent events</h2>
        <a href="/timeline">All events</a>
      </header>
      {value.length === 0 ? <p class="muted">None.</p> : <EventList events={value} />}
    </section>
  );
}

function EventList({ events }: { readonly events: readonly TimelineEvent[] }) {
  return (
    <ol class="events">
      {events.map(({ atMs, level, text, node, user }) => (
        <li key={`${atMs} ${text}`}>
          <time dateTime={new Date(atMs).toISOString()}>
            {formatDateTime(atMs)}:{String(new Date(atMs).getSeconds()).padStart(2, '0')}
          </time>
          {user === null ? <SeverityIcon level={level} size={16} /> : <UserRound size={16} aria-hidden="true" />}
          <p>{text}</p>
          {user !== null && <strong>by {user}</strong>}
          {node !== null && <a href={nodePageUrl(node)}>{node}</a>}
        </li>
      ))}
    </ol>
  );
}
