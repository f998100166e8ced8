import { useState } from 'preact/hooks';
import { callWebHdfs } from '../api/index.js';
import { CollapsibleSection, formatCountWithNoun, InlineSaveForm, useRequest } from '../shared/index.js';
import type { DetailsSectionProps } from './props.js';

interface Policy {
  readonly name: string;
  readonly storageTypes: readonly string[];
}

/** The replication factor and the storage policy. */
export function ReplicationAndStorageSection({ path, status, refusals, changed }: DetailsSectionProps) {
  const isReplicated = status.type === 'FILE' && status.ecPolicyObj === undefined;
  const found = useRequest(async () => {
    const [all, own] = await Promise.all([
      callWebHdfs<{ BlockStoragePolicies: { BlockStoragePolicy: Policy[] } }>('GET', 'GETALLSTORAGEPOLICY', path),
      callWebHdfs<{ BlockStoragePolicy: Policy }>('GET', 'GETSTORAGEPOLICY', path),
    ]);
    return { all: all.BlockStoragePolicies.BlockStoragePolicy, own: own.BlockStoragePolicy.name };
  }, [path, status]);
  const [replication, setReplicationInput] = useState(String(status.replication));
  const [chosen, setChosen] = useState<string>();
  const own = found.value?.own;
  const policy = chosen ?? own;
  const replicationChanged = isReplicated && replication !== String(status.replication);
  const save = async () => {
    if (replicationChanged) await callWebHdfs('PUT', 'SETREPLICATION', path, { replication: replication });
    if (policy !== own) await callWebHdfs('PUT', 'SETSTORAGEPOLICY', path, { storagepolicy: policy });
    changed();
  };
  const summary = [isReplicated ? formatCountWithNoun(status.replication, 'replica') : status.ecPolicyObj?.name, own]
    .filter(Boolean)
    .join(', ');
  return (
    <CollapsibleSection title="Storage" summary={summary}>
      <InlineSaveForm
        action="Save"
        disabled={!replicationChanged && policy === own}
        refusal={refusals.write}
        run={save}
      >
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
      </InlineSaveForm>
    </CollapsibleSection>
  );
}
