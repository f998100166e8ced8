import { X } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { hdfs } from '../api/index.js';
import { attempt, Button, counted, Section, SmallForm, useAnswer } from '../parts/index.js';
import type { SectionProps } from './props.js';

interface AclStatus {
  readonly entries: readonly string[];
}

const KINDS = ['user', 'group', 'default:user', 'default:group'];
const RIGHTS = ['r--', 'r-x', 'rw-', 'rwx', '---'];

/** The access control list: what users and groups may do besides owner and group. */
export function AccessList({ path, status, refusals, changed }: SectionProps) {
  const found = useAnswer(() => hdfs<{ AclStatus: AclStatus }>('GET', 'GETACLSTATUS', path), [path, status]);
  const [kind, setKind] = useState('user');
  const [name, setName] = useState('');
  const [rights, setRights] = useState('r-x');
  const entries = found.value?.AclStatus.entries ?? [];
  const add = async () => {
    await hdfs('PUT', 'MODIFYACLENTRIES', path, { aclspec: `${kind}:${name}:${rights}` });
    setName('');
    changed();
  };
  const drop = async (entry: string) => {
    await hdfs('PUT', 'REMOVEACLENTRIES', path, { aclspec: entry.slice(0, entry.lastIndexOf(':') + 1) });
    changed();
  };
  return (
    <Section title="ACL" summary={entries.length === 0 ? 'none' : counted(entries.length, 'entry', 'entries')}>
      <ul class="plain">
        {entries.map((entry) => (
          <li key={entry}>
            <code>{entry}</code>
            <Button
              refusal={refusals.own}
              class="quiet"
              aria-label={`Remove ${entry}`}
              onClick={() => attempt(() => drop(entry))}
            >
              <X size={14} />
            </Button>
          </li>
        ))}
      </ul>
      <SmallForm action="Add" disabled={name === ''} refusal={refusals.own} run={add}>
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
      </SmallForm>
    </Section>
  );
}
