import { useState } from 'preact/hooks';
import { callWebHdfs, getJson, postJson } from '../api/index.js';
import { CollapsibleSection, FileLink, InlineSaveForm, joinPath, useRequest } from '../shared/index.js';
import type { DetailsSectionProps } from './props.js';

interface Zone {
  readonly path: string;
  readonly keyName: string;
}

const NOT_EMPTY = 'Only an empty directory can become an encryption zone.';

/** The encryption zone of a path. An empty directory can become one. */
export function EncryptionZoneSection({ path, status, refusals, changed }: DetailsSectionProps) {
  const { value: zone, failure } = useRequest(async () => {
    if (!status.encBit) return null;
    return (await getJson<{ zone: Zone | null }>(`/zone?${new URLSearchParams({ path })}`)).zone;
  }, [path, status]);
  const [keyName, setKeyName] = useState('');
  const create = async () => {
    await postJson('/zone', { path, keyName });
    // Files cannot leave a zone, so it gets a trash of its own, as with `rfs crypto -createZone`.
    const trash = joinPath(path, '.Trash');
    await callWebHdfs('PUT', 'MKDIRS', trash);
    await callWebHdfs('PUT', 'SETPERMISSION', trash, { permission: '1777' });
    changed();
  };
  return (
    <CollapsibleSection title="Encryption" summary={zone === null ? 'none' : zone && `key ${zone.keyName}`}>
      {failure !== undefined && <p class="failure">{failure}</p>}
      {zone === null && <p>Not in an encryption zone.</p>}
      {zone && (
        <p>
          In the encryption zone <FileLink path={zone.path} />.
        </p>
      )}
      {status.type === 'DIRECTORY' && zone?.path !== path && (
        <InlineSaveForm
          action="Create encryption zone"
          disabled={keyName === ''}
          refusal={refusals.administer ?? (status.childrenNum > 0 ? NOT_EMPTY : undefined)}
          run={create}
        >
          <label>
            Name of a key in the KMS
            <input value={keyName} spellcheck={false} onInput={(event) => setKeyName(event.currentTarget.value)} />
          </label>
        </InlineSaveForm>
      )}
    </CollapsibleSection>
  );
}
