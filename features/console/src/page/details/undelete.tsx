import { useState } from 'preact/hooks';
import type { DeletedEntryJson } from '../../server/routes/undelete.js';
import { getJson, liveOverview, postJson } from '../api/index.js';
import {
  baseName,
  CollapsibleSection,
  Dialog,
  formatBytes,
  formatCount,
  formatDateTime,
  formatDuration,
  joinPath,
  PermissionGatedButton,
  showDialog,
  useRequest,
} from '../shared/index.js';
import type { DetailsSectionProps } from './props.js';

interface Page {
  readonly entries: readonly DeletedEntryJson[];
  readonly nextAfter: string | null;
}

/** What was deleted from a directory, and can be undeleted. */
export function UndeleteSection({ path, status, refusals, changed }: DetailsSectionProps) {
  const [startAfter, setStartAfter] = useState('');
  const { value, failure } = useRequest(
    () => getJson<Page>(`/deleted?${new URLSearchParams({ path, startAfter })}`),
    [path, status, startAfter],
  );
  const { entries = [], nextAfter = null } = value ?? {};
  if (entries.length === 0 && startAfter === '' && !liveOverview.value?.deleted.retentionMs) return null;
  return (
    <CollapsibleSection
      title="Deleted"
      summary={failure ?? `${formatCount(entries.length)}${nextAfter === null ? '' : ' or more'} to undelete`}
      open={entries.length > 0}
    >
      <ul class="plain">
        {entries.map((entry) => (
          <li key={entry.id}>
            <span class="deleted-entry">
              {baseName(entry.path)}
              {entry.isDirectory && '/'}
              <span class="muted">{factsOf(entry)}</span>
            </span>
            <PermissionGatedButton
              refusal={refusals.create}
              aria-label={`Undelete ${baseName(entry.path)}`}
              onClick={() => showDialog(<Undelete directory={path} entry={entry} changed={changed} />)}
            >
              Undelete
            </PermissionGatedButton>
          </li>
        ))}
      </ul>
      {startAfter !== '' && (
        <button type="button" onClick={() => setStartAfter('')}>
          First page
        </button>
      )}
      {nextAfter !== null && (
        <button type="button" onClick={() => setStartAfter(nextAfter)}>
          Next page
        </button>
      )}
    </CollapsibleSection>
  );
}

function factsOf({ isReplaced, user, deletedMs, lengthBytes, remainingMs }: DeletedEntryJson): string {
  const size = lengthBytes === null ? '' : `${formatBytes(lengthBytes)}, `;
  return `${isReplaced ? 'Replaced' : 'Deleted'} by ${user}, ${formatDateTime(deletedMs)}. ${size}${formatDuration(remainingMs)} left`;
}

interface UndeleteProps {
  readonly directory: string;
  readonly entry: DeletedEntryJson;
  readonly changed: () => void;
}

function Undelete({ directory, entry, changed }: UndeleteProps) {
  const [name, setName] = useState(baseName(entry.path));
  const run = async () => {
    await postJson('/undelete', { id: entry.id, path: joinPath(directory, name) });
    changed();
  };
  return (
    <Dialog title={`Undelete ${baseName(entry.path)}?`} action="Undelete" run={run}>
      <p>Nothing is overwritten. If the name is in use, enter another one.</p>
      <input aria-label="Name" value={name} onInput={(event) => setName(event.currentTarget.value)} />
    </Dialog>
  );
}
