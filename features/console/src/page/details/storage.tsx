import { useState } from 'preact/hooks';
import { hdfs } from '../api/index.js';
import { counted, Section, SmallForm, useAnswer } from '../parts/index.js';
import type { SectionProps } from './props.js';

interface Policy {
  readonly name: string;
  readonly storageTypes: readonly string[];
}

/** The replication factor and the storage policy. */
export function Storage({ path, status, refusals, changed }: SectionProps) {
  const isReplicated = status.type === 'FILE' && status.ecPolicyObj === undefined;
  const found = useAnswer(async () => {
    const [all, own] = await Promise.all([
      hdfs<{ BlockStoragePolicies: { BlockStoragePolicy: Policy[] } }>('GET', 'GETALLSTORAGEPOLICY', path),
      hdfs<{ BlockStoragePolicy: Policy }>('GET', 'GETSTORAGEPOLICY', path),
    ]);
    return { all: all.BlockStoragePolicies.BlockStoragePolicy, own: own.BlockStoragePolicy.name };
  }, [path, status]);
  const [replication, setReplicationInput] = useState(String(status.replication));
  const [chosen, setChosen] = useState<string>();
  const own = found.value?.own;
  const policy = chosen ?? own;
  const replicationChanged = isReplicated && replication !== String(status.replication);
  const save = async () => {
    if (replicationChanged) await hdfs('PUT', 'SETREPLICATION', path, { replication: replication });
    if (policy !== own) await hdfs('PUT', 'SETSTORAGEPOLICY', path, { storagepolicy: policy });
    changed();
  };
  const summary = [isReplicated ? counted(status.replication, 'replica') : status.ecPolicyObj?.name, own]
    .filter(Boolean)
    .join(', ');
  return (
    <Section title="Storage" summary={summary}>
      <SmallForm action="Save" disabled={!replicationChanged && policy === own} refusal={refusals.write} run={save}>
        {isReplicated && (
          <label>
            Replication
            <input
              type="number"
              min={1}
              max={512}
              value={replication}
              onInput={(event) => setReplicationInput(event.currentTarget.value)}
            />
          </label>
        )}
        <label>
          Storage policy
          <select value={policy ?? ''} onChange={(event) => setChosen(event.currentTarget.value)}>
            {found.value?.all.map(({ name, storageTypes }) => (
              <option key={name} value={name}>
                {name} ({storageTypes.join(', ').toLowerCase()})
              </option>
            ))}
          </select>
        </label>
      </SmallForm>
    </Section>
  );
}
