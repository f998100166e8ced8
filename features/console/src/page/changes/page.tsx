import type { OpenFilesReport } from '@rfs/namenode/admin';
import { useState } from 'preact/hooks';
import { getJson } from '../api/index.js';
import {
  DataTable,
  FileLink,
  formatBytes,
  formatCountWithNoun,
  navigate,
  routeSearchParams,
  useRefreshTick,
  useRequest,
} from '../shared/index.js';
import { type ChangeFeedState, type NamespaceEvent, useChangeFeed } from './feed.js';

const READ_EVERY_MS = 3000;

const STATES = {
  connecting: 'Connecting…',
  live: 'Live',
  refused: 'The namenode rejected the change feed request. Reload the page',
};

/** The page of open files and live namespace changes below a path. */
export function ChangesPage() {
  const path = routeSearchParams.value.get('path') || '/';
  const submit = (event: Event) => {
    event.preventDefault();
    const chosen = String(new FormData(event.currentTarget as HTMLFormElement).get('path'));
    navigate(`/changes?${new URLSearchParams({ path: chosen })}`);
  };
  return (
    <div class="page changes">
      <header class="page-title">
        <h1>Changes</h1>
        <form onSubmit={submit}>
          <label>
            Directory{' '}
            <input key={path} name="path" required pattern="/.*" title="An absolute path" defaultValue={path} />
          </label>
        </form>
      </header>
      <OpenFiles path={path} />
      <LiveChanges key={path} path={path} />
    </div>
  );
}

function OpenFiles({ path }: { readonly path: string }) {
  const ticks = useRefreshTick(READ_EVERY_MS);
  const { value, failure } = useRequest(
    () => getJson<OpenFilesReport>(`/open-files?${new URLSearchParams({ path })}`),
    [path, ticks],
  );
  const files = value?.files ?? [];
  return (
    <section class="open-files" aria-labelledby="open-title">
      <h2 id="open-title">Open files</h2>
      {failure !== undefined && <p class="failure">{failure}</p>}
      {value?.complete === true && files.length === 0 && <p class="muted">No files are open for writing.</p>}
      {value?.complete === false && (
        <p>
          The list may be incomplete.{' '}
          <a href={`/query?${new URLSearchParams({ question: 'open', path })}`}>Query all open files.</a>
        </p>
      )}
      {files.length > 0 && (
        <DataTable
          label="Files open for writing"
          columns={files[0]?.client === null ? ['Path'] : ['Path', 'Client host', 'Lease holder']}
          rows={files.map(({ path, client, machine }) => [
            <FileLink key="path" path={path} />,
            ...(client === null ? [] : [machine, client]),
          ])}
        />
      )}
    </section>
  );
}

function LiveChanges({ path }: { readonly path: string }) {
  const feed = useChangeFeed(path);
  const [paused, setPaused] = useState<ChangeFeedState>();
  const { changes } = paused ?? feed;
  return (
    <section aria-labelledby="feed-title">
      <div class="toolbar">
        <h2 id="feed-title">Change feed</h2>
        <button type="button" aria-pressed={paused !== undefined} onClick={() => setPaused(paused ? undefined : feed)}>
          Pause
        </button>
        <span class={feed.state === 'refused' ? 'failure' : 'muted'}>
          {STATES[feed.state]}: {formatCountWithNoun(feed.count, 'change')}
          {feed.count > changes.length && `, ${changes.length} shown`}
        </span>
      </div>
      {changes.length === 0 ? (
        <p class="muted">
          Changes appear here as they happen. <code>rfs events</code> shows earlier ones.
        </p>
      ) : (
        <DataTable label="Newest changes" columns={['Time', 'Change', 'Path', 'Details']} rows={changes.map(rowOf)} />
      )}
    </section>
  );
}

function rowOf({ index: _, position: _position, time, type, path, ...fields }: NamespaceEvent) {
  const details = Object.entries(fields).map(([name, value]) => {
    if (value === true) return name;
    if (name === 'length' || name === 'blockSize') return `${name} ${formatBytes(value as number)}`;
    return `${name} ${typeof value === 'object' ? JSON.stringify(value) : value}`;
  });
  const place = path === null ? 'a path that you cannot access' : type === 'delete' ? path : <FileLink path={path} />;
  return [new Date(time).toTimeString().slice(0, 8), type, place, details.join(', ')];
}
