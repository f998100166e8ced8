import { X } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { attempt, Button, countText, Section, SmallForm, useAnswer } from '../parts/index.js';
import type { SectionProps } from './props.js';
import { readXAttrs, writeXAttr } from './xattrs.js';

/** Extended attributes. */
export function Attributes({ path, status, refusals, changed }: SectionProps) {
  const { value: all, failure } = useAnswer(() => readXAttrs(path), [path, status]);
  const [name, setName] = useState('');
  const [value, setValue] = useState('');
  const set = async () => {
    await writeXAttr(path, name, value);
    setName('');
    setValue('');
    changed();
  };
  return (
    <Section title="Extended attributes" summary={all && (all.size === 0 ? 'none' : countText(all.size))}>
      {failure !== undefined && <p class="failure">{failure}</p>}
      <ul class="plain">
        {[...(all ?? [])].map(([name, value]) => (
          <li key={name}>
            <code>
              {name}={value}
            </code>
            <Button
              class="quiet"
              aria-label={`Remove ${name}`}
              refusal={refusals.write}
              onClick={() => attempt(() => writeXAttr(path, name, undefined).then(changed))}
            >
              <X size={14} />
            </Button>
          </li>
        ))}
      </ul>
      <SmallForm action="Set" disabled={name === ''} refusal={refusals.write} run={set}>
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
      </SmallForm>
    </Section>
  );
}
