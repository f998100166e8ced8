import { X } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { callWebHdfs } from '../api/index.js';
import {
  CollapsibleSection,
  formatCountWithNoun,
  InlineSaveForm,
  PermissionGatedButton,
  runAndNotifyOnError,
  useRequest,
} from '../shared/index.js';
import type { DetailsSectionProps } from './props.js';

interface AclStatus {
  readonly entries: readonly string[];
}

const KINDS = ['user', 'group', 'default:user', 'default:group'];
const RIGHTS = ['r--', 'r-x', 'rw-', 'rwx', '---'];

/** The access control list: what users and groups may do besides owner and group. */
export function AclSection({ path, status, refusals, changed }: DetailsSectionProps) {
  const found = useRequest(() => callWebHdfs<{ AclStatus: AclStatus }>('GET', 'GETACLSTATUS', path), [path, status]);
  const [kind, setKind] = useState('user');
  const [name, setName] = useState('');
  const [rights, setRights] = useState('r-x');
  const entries = found.value?.AclStatus.entries ?? [];
  const add = async () => {
    await callWebHdfs('PUT', 'MODIFYACLENTRIES', path, { aclspec: `${kind}:${name}:${rights}` });
    setName('');
    changed();
  };
  const drop = async (entry: string) => {
    await callWebHdfs('PUT', 'REMOVEACLENTRIES', path, { aclspec: entry.slice(0, entry.lastIndexOf(':') + 1) });
    changed();
  };
  return (
    <CollapsibleSection
      title="ACL"
      summary={entries.length === 0 ? 'none' : formatCountWithNoun(entries.length, 'entry', 'entries')}
    >
      <ul class="plain">
        {entries.map((entry) => (
          <li key={entry}>
            <code>{entry}</code>
            <PermissionGatedButton
              refusal={refusals.own}
              class="quiet"
              aria-label={`Remove ${entry}`}
              onClick={() => runAndNotifyOnError(() => drop(entry))}
            >
              <X size={14} />
            </PermissionGatedButton>
          </li>
        ))}
      </ul>
      <InlineSaveForm action="Add" disabled={name === ''} refusal={refusals.own} run={add}>
        <div class="fields">
          <select aria-label="Entry type" value={kind} onChange={(event) => setKind(event.currentTarget.value)}>
            {KINDS.slice(0, status.type === 'DIRECTORY' ? 4 : 2).map((each) => (
              <option key={each}>{each}</option>
            ))}
          </select>
          <input
            aria-label="Name"
            placeholder="Name"
            value={name}
            spellcheck={false}
            onInput={(event) => setName(event.currentTarget.value)}
          />
          <select aria-label="Permissions" value={rights} onChange={(event) => setRights(event.currentTarget.value)}>
            {RIGHTS.map((each) => (
              <option key={each}>{each}</option>
            ))}
          </select>
        </div>
      </InlineSaveForm>
    </CollapsibleSection>
  );
}
