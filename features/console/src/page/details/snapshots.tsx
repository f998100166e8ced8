import { Trash2 } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { callWebHdfs, encodePath } from '../api/index.js';
import {
  baseName,
  CollapsibleSection,
  Dialog,
  formatCountWithNoun,
  formatDateTime,
  InlineSaveForm,
  PermissionGatedButton,
  runAndNotifyOnError,
  showDialog,
  useRequest,
} from '../shared/index.js';
import type { DetailsSectionProps } from './props.js';

interface Snapshot {
  readonly fullPath: string;
  readonly dirStatus: { readonly modificationTime: number };
}

/** The snapshots of a directory. */
export function SnapshotsSection({ path, status, refusals, changed }: DetailsSectionProps) {
  const allowed = status.snapshotEnabled === true;
  const found = useRequest(
    async () =>
      allowed ? callWebHdfs<{ SnapshotList: readonly Snapshot[] }>('GET', 'GETSNAPSHOTLIST', path) : undefined,
    [path, status],
  );
  const [name, setName] = useState('');
  const all = found.value?.SnapshotList ?? [];
  if (!allowed) {
    const allow = async () => {
      await callWebHdfs('PUT', 'ALLOWSNAPSHOT', path);
      changed();
    };
    return (
      <CollapsibleSection title="Snapshots" summary="not allowed here">
        <InlineSaveForm action="Allow snapshots" refusal={refusals.administer} run={allow} />
      </CollapsibleSection>
    );
  }
  const take = async () => {
    await callWebHdfs('PUT', 'CREATESNAPSHOT', path, { snapshotname: name || undefined });
    setName('');
    changed();
  };
  const forbid = async () => {
    await callWebHdfs('PUT', 'DISALLOWSNAPSHOT', path);
    changed();
  };
  return (
    <CollapsibleSection title="Snapshots" summary={formatCountWithNoun(all.length, 'snapshot')} open>
      <ul class="plain">
        {all.map(({ fullPath, dirStatus }) => (
          <li key={fullPath}>
            <a href={`/files${encodePath(fullPath)}`}>{baseName(fullPath)}</a>
            <span class="muted">{formatDateTime(dirStatus.modificationTime)}</span>
            <PermissionGatedButton
              refusal={refusals.own}
              class="quiet"
              aria-label={`Delete ${baseName(fullPath)}`}
              onClick={() => showDialog(<DeleteSnapshot path={path} name={baseName(fullPath)} changed={changed} />)}
            >
              <Trash2 size={14} />
            </PermissionGatedButton>
          </li>
        ))}
      </ul>
      <InlineSaveForm action="Take a snapshot" refusal={refusals.own} run={take}>
        <input
          aria-label="Name of the snapshot"
          placeholder="Name (optional)"
          value={name}
          onInput={(event) => setName(event.currentTarget.value)}
        />
      </InlineSaveForm>
      {all.length === 0 && (
        <PermissionGatedButton refusal={refusals.administer} onClick={() => runAndNotifyOnError(forbid)}>
          Disallow snapshots
        </PermissionGatedButton>
      )}
    </CollapsibleSection>
  );
}

interface DeleteProps {
  readonly path: string;
  readonly name: string;
  readonly changed: () => void;
}

function DeleteSnapshot({ path, name, changed }: DeleteProps) {
  const run = async () => {
    await callWebHdfs('DELETE', 'DELETESNAPSHOT', path, { snapshotname: name });
    changed();
  };
  return (
    <Dialog title={`Delete the snapshot ${name}?`} action="Delete permanently" danger run={run}>
      <p>The data that only this snapshot retains of {path} is lost: files that were deleted or changed since.</p>
    </Dialog>
  );
}
