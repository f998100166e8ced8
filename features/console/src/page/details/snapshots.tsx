import { Trash2 } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { encodePath, hdfs } from '../api/index.js';
import {
  attempt,
  Button,
  counted,
  Dialog,
  nameOf,
  Section,
  SmallForm,
  showDialog,
  timeText,
  useAnswer,
} from '../parts/index.js';
import type { SectionProps } from './props.js';

interface Snapshot {
  readonly fullPath: string;
  readonly dirStatus: { readonly modificationTime: number };
}

/** The snapshots of a directory. */
export function Snapshots({ path, status, refusals, changed }: SectionProps) {
  const allowed = status.snapshotEnabled === true;
  const found = useAnswer(
    async () => (allowed ? hdfs<{ SnapshotList: readonly Snapshot[] }>('GET', 'GETSNAPSHOTLIST', path) : undefined),
    [path, status],
  );
  const [name, setName] = useState('');
  const all = found.value?.SnapshotList ?? [];
  if (!allowed) {
    const allow = async () => {
      await hdfs('PUT', 'ALLOWSNAPSHOT', path);
      changed();
    };
    return (
      <Section title="Snapshots" summary="not allowed here">
        <SmallForm action="Allow snapshots" refusal={refusals.administer} run={allow} />
      </Section>
    );
  }
  const take = async () => {
    await hdfs('PUT', 'CREATESNAPSHOT', path, { snapshotname: name || undefined });
    setName('');
    changed();
  };
  const forbid = async () => {
    await hdfs('PUT', 'DISALLOWSNAPSHOT', path);
    changed();
  };
  return (
    <Section title="Snapshots" summary={counted(all.length, 'snapshot')} open>
      <ul class="plain">
        {all.map(({ fullPath, dirStatus }) => (
          <li key={fullPath}>
            <a href={`/files${encodePath(fullPath)}`}>{nameOf(fullPath)}</a>
            <span class="muted">{timeText(dirStatus.modificationTime)}</span>
            <Button
              refusal={refusals.own}
              class="quiet"
              aria-label={`Delete ${nameOf(fullPath)}`}
              onClick={() => showDialog(<DeleteSnapshot path={path} name={nameOf(fullPath)} changed={changed} />)}
            >
              <Trash2 size={14} />
            </Button>
          </li>
        ))}
      </ul>
      <SmallForm action="Take a snapshot" refusal={refusals.own} run={take}>
        <input
          aria-label="Name of the snapshot"
          placeholder="Name (optional)"
          value={name}
          onInput={(event) => setName(event.currentTarget.value)}
        />
      </SmallForm>
      {all.length === 0 && (
        <Button refusal={refusals.administer} onClick={() => attempt(forbid)}>
          Disallow snapshots
        </Button>
      )}
    </Section>
  );
}

interface DeleteProps {
  readonly path: string;
  readonly name: string;
  readonly changed: () => void;
}

function DeleteSnapshot({ path, name, changed }: DeleteProps) {
  const run = async () => {
    await hdfs('DELETE', 'DELETESNAPSHOT', path, { snapshotname: name });
    changed();
  };
  return (
    <Dialog title={`Delete the snapshot ${name}?`} action="Delete permanently" danger run={run}>
      <p>The data that only this snapshot retains of {path} is lost: files that were deleted or changed since.</p>
    </Dialog>
  );
}
