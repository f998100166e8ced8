import { X } from 'lucide-preact';
import { useState } from 'preact/hooks';
import {
  CollapsibleSection,
  formatCount,
  InlineSaveForm,
  PermissionGatedButton,
  runAndNotifyOnError,
  useRequest,
} from '../shared/index.js';
import type { DetailsSectionProps } from './props.js';
import { readXAttrs, writeXAttr } from './xattrs.js';

/** Extended attributes. */
export function XAttrSection({ path, status, refusals, changed }: DetailsSectionProps) {
  const { value: all, failure } = useRequest(() => readXAttrs(path), [path, status]);
  const [name, setName] = useState('');
  const [value, setValue] = useState('');
  const set = async () => {
    await writeXAttr(path, name, value);
    setName('');
    setValue('');
    changed();
  };
  return (
    <CollapsibleSection title="Extended attributes" summary={all && (all.size === 0 ? 'none' : formatCount(all.size))}>
      {failure !== undefined && <p class="failure">{failure}</p>}
      <ul class="plain">
        {[...(all ?? [])].map(([name, value]) => (
          <li key={name}>
            <code>
              {name}={value}
            </code>
            <PermissionGatedButton
              class="quiet"
              aria-label={`Remove ${name}`}
              refusal={refusals.write}
              onClick={() => runAndNotifyOnError(() => writeXAttr(path, name, undefined).then(changed))}
            >
              <X size={14} />
            </PermissionGatedButton>
          </li>
        ))}
      </ul>
      <InlineSaveForm action="Set" disabled={name === ''} refusal={refusals.write} run={set}>
        <label>
          Name
          <input
            placeholder="user.origin"
            value={name}
            spellcheck={false}
            onInput={(event) => setName(event.currentTarget.value)}
          />
        </label>
        <label>
          Value
          <input value={value} spellcheck={false} onInput={(event) => setValue(event.currentTarget.value)} />
        </label>
      </InlineSaveForm>
    </CollapsibleSection>
  );
}
