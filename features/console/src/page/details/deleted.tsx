import { useState } from 'preact/hooks';
import { change, getJson, overview } from '../api/index.js';
import {
  Button,
  countText,
  Dialog,
  durationText,
  join,
  nameOf,
  Section,
  showDialog,
  sizeText,
  timeText,
  useAnswer,
} from '../parts/index.js';
import type { SectionProps } from './props.js';

interface Entry {
  readonly id: number;
  readonly path: string;
  readonly isDirectory: boolean;
  readonly lengthBytes: number | null;
  readonly user: string;
  readonly deletedMs: number;
  readonly remainingMs: number;
  readonly isReplaced: boolean;
}

interface Page {
  readonly entries: readonly Entry[];
  readonly nextAfter: string | null;
}

/** What was deleted from a directory, and can be undeleted. */
export function Deleted({ path, status, refusals, changed }: SectionProps) {
  const [startAfter, setStartAfter] = useState('');
  const { value, failure } = useAnswer(
    () => getJson<Page>(`/deleted?${new URLSearchParams({ path, startAfter })}`),
    [path, status, startAfter],
  );
  const { entries = [], nextAfter = null } = value ?? {};
  if (entries.length === 0 && startAfter === '' && !overview.value?.deleted.retentionMs) return null;
  return (
    <Section
      title="Deleted"
      summary={failure ?? `${countText(entries.length)}${nextAfter === null ? '' : ' or more'} to undelete`}
      open={entries.length > 0}
    >
      <ul class="plain">
        {entries.map((entry) => (
          <li key={entry.id}>
            <span class="deleted-entry">
              {nameOf(entry.path)}
              {entry.isDirectory && '/'}
              <span class="muted">{factsOf(entry)}</span>
            </span>
            <Button
              refusal={refusals.create}
              aria-label={`Undelete ${nameOf(entry.path)}`}
              onClick={() => showDialog(<Undelete directory={path} entry={entry} changed={changed} />)}
            >
              Undelete
            </Button>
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
    </Section>
  );
}

function factsOf({ isReplaced, user, deletedMs, lengthBytes, remainingMs }: Entry): string {
  const size = lengthBytes === null ? '' : `${sizeText(lengthBytes)}, `;
  return `${isReplaced ? 'Replaced' : 'Deleted'} by ${user}, ${timeText(deletedMs)}. ${size}${durationText(remainingMs)} left`;
}

interface UndeleteProps {
  readonly directory: string;
  readonly entry: Entry;
  readonly changed: () => void;
}

function Undelete({ directory, entry, changed }: UndeleteProps) {
  const [name, setName] = useState(nameOf(entry.path));
  const run = async () => {
    await change('/undelete', { id: entry.id, path: join(directory, name) });
    changed();
  };
  return (
    <Dialog title={`Undelete ${nameOf(entry.path)}?`} action="Undelete" run={run}>
      <p>Nothing is overwritten. If the name is in use, enter another one.</p>
      <input aria-label="Name" value={name} onInput={(event) => setName(event.currentTarget.value)} />
    </Dialog>
  );
}
