import { quotaShare } from '../../server/contract/quota-share.js';
import { callWebHdfs } from '../api/index.js';
import { CollapsibleSection, formatBytes, formatCount, InlineSaveForm, parseSize } from '../shared/index.js';
import type { DetailsSectionProps } from './props.js';
import { useEdits } from './use-edits.js';

interface QuotaProps extends DetailsSectionProps {
  readonly summary: {
    readonly fileCount: number;
    readonly directoryCount: number;
    readonly spaceConsumed: number;
    readonly quota: number;
    readonly spaceQuota: number;
  };
}

/** The HDFS value for "no quota". Setting it clears the quota. */
const NONE = -1;

/** The root directory always has a name quota. Its highest value, 2^63 - 1, means that there is no limit. */
const HIGHEST_QUOTA = 2 ** 63;

/** A directory's name and space quotas, and their usage. */
export function QuotaSection({ path, summary, refusals, changed }: QuotaProps) {
  const { spaceQuota, spaceConsumed, fileCount, directoryCount } = summary;
  const quota = summary.quota >= HIGHEST_QUOTA ? NONE : summary.quota;
  const { values, edits, isEdited, edit, clear } = useEdits({
    names: quota === NONE ? '' : String(quota),
    space: spaceQuota === NONE ? '' : formatBytes(spaceQuota),
  });
  const save = async () => {
    const { names, space } = edits;
    const storagespacequota = space === undefined ? undefined : space.trim() === '' ? NONE : parseSize(space);
    const namespacequota = names === undefined ? undefined : names.trim() === '' ? NONE : Number(names);
    await callWebHdfs('PUT', 'SETQUOTA', path, { namespacequota, storagespacequota });
    clear();
    changed();
  };
  const limited = [
    quota === NONE ? undefined : `${formatCount(quota)} names`,
    spaceQuota === NONE ? undefined : formatBytes(spaceQuota),
  ].filter(Boolean);
  return (
    <CollapsibleSection title="Quotas" summary={limited.length === 0 ? 'none' : limited.join(', ')}>
      {quota !== NONE && (
        <Used
          text={`${formatCount(fileCount + directoryCount)} names`}
          share={quotaShare(fileCount + directoryCount, quota)}
        />
      )}
      {spaceQuota !== NONE && <Used text={formatBytes(spaceConsumed)} share={quotaShare(spaceConsumed, spaceQuota)} />}
      <InlineSaveForm action="Save" disabled={!isEdited} refusal={refusals.setQuota} run={save}>
        <label>
          Name quota (files and directories)
          <input
            type="number"
            min={1}
            placeholder="no limit"
            value={values.names}
            onInput={(event) => edit('names', event.currentTarget.value)}
          />
        </label>
        <label>
          Space quota (including all replicas)
          <input
            placeholder="no limit, or 10 TiB"
            value={values.space}
            onInput={(event) => edit('space', event.currentTarget.value)}
          />
        </label>
      </InlineSaveForm>
    </CollapsibleSection>
  );
}

function Used({ text, share }: { readonly text: string; readonly share: number }) {
  return (
    <p class="used">
      <progress value={Math.min(1, share)} aria-label={text} />
      {text}, {Math.round(share * 100)} %
    </p>
  );
}
