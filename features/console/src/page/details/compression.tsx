import { CollapsibleSection, InlineSaveForm, parentOf, useRequest } from '../shared/index.js';
import type { DetailsSectionProps } from './props.js';
import { useEdits } from './use-edits.js';
import { readXAttrs, writeXAttr } from './xattrs.js';

/** The extended attribute that holds the settings of `rfs storage` as JSON (docs/data/compression.md). */
const XATTR = 'user.rfs.storage';

/** A field that is left out is inherited. */
interface Settings {
  readonly compression?: 'lz4' | 'none' | undefined;
  readonly dedup?: boolean | undefined;
}

async function ownSettings(path: string): Promise<Settings> {
  return JSON.parse((await readXAttrs(path)).get(XATTR) ?? '{}') as Settings;
}

/** @throws Refusal if the user may not read one of the directories above */
async function inheritedSettings(path: string): Promise<Settings> {
  if (path === '/') return { compression: 'none', dedup: false };
  const parent = parentOf(path);
  const [inherited, own] = await Promise.all([inheritedSettings(parent), ownSettings(parent)]);
  return { ...inherited, ...own };
}

/** Compression and deduplication of replicas on the datanodes. */
export function CompressionSection({ path, status, refusals, changed }: DetailsSectionProps) {
  const { value: own, failure } = useRequest(() => ownSettings(path), [path, status]);
  const { value: inherited } = useRequest(() => inheritedSettings(path), [path]);
  const { values: wanted, edits, isEdited, edit, clear } = useEdits<Settings>(own ?? {});
  const save = async () => {
    const json = JSON.stringify({ ...(await ownSettings(path)), ...edits });
    await writeXAttr(path, XATTR, json === '{}' ? undefined : json);
    clear();
    changed();
  };
  const choice = (label: string, key: keyof Settings, options: Readonly<Record<string, Settings[keyof Settings]>>) => {
    const nameOf = (settings: Settings | undefined) =>
      Object.keys(options).find((name) => options[name] === settings?.[key]);
    return (
      <label>
        {label}
        <select value={nameOf(wanted) ?? ''} onChange={(event) => edit(key, options[event.currentTarget.value])}>
          <option value="">Inherited{inherited && ` (${nameOf(inherited)})`}</option>
          {Object.keys(options).map((name) => (
            <option key={name}>{name}</option>
          ))}
        </select>
      </label>
    );
  };
  const { compression = 'inherited', dedup } = { ...inherited, ...own };
  return (
    <CollapsibleSection title="Compression" summary={own && `${compression}${dedup ? ', deduplicated' : ''}`}>
      {failure !== undefined && <p class="failure">{failure}</p>}
      <InlineSaveForm action="Save" disabled={own === undefined || !isEdited} refusal={refusals.write} run={save}>
        {choice('Codec', 'compression', { lz4: 'lz4', none: 'none' })}
        {choice('Deduplication', 'dedup', { on: true, off: false })}
        <p class="muted">Datanodes rewrite the replicas in the background. This is transparent to clients.</p>
      </InlineSaveForm>
    </CollapsibleSection>
  );
}
