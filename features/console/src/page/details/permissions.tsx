import { callWebHdfs, getFileStatus } from '../api/index.js';
import { CollapsibleSection, formatPermission, InlineSaveForm } from '../shared/index.js';
import type { DetailsSectionProps } from './props.js';
import { useEdits } from './use-edits.js';

const WHO = ['Owner', 'Group', 'Others'];
const WHAT = ['Read', 'Write', 'Execute'];
const STICKY = 0o1000;
const BITS = Array.from({ length: 10 }, (_, at) => 1 << at);

/** Owner, group and permissions. */
export function PermissionsSection({ path, status, refusals, changed }: DetailsSectionProps) {
  const names = useEdits({ owner: status.owner, group: status.group });
  const mode = Number.parseInt(status.permission, 8);
  const bits = useEdits<Record<number, boolean>>(Object.fromEntries(BITS.map((bit) => [bit, (mode & bit) !== 0])));
  const isDirectory = status.type === 'DIRECTORY';
  const save = async () => {
    const { owner, group } = names.edits;
    if (names.isEdited) await callWebHdfs('PUT', 'SETOWNER', path, { owner: owner?.trim(), group: group?.trim() });
    if (bits.isEdited) {
      // The call sets all bits, so the others must be the present ones.
      const present = Number.parseInt((await getFileStatus(path)).permission, 8);
      const wanted = BITS.reduce((sum, bit) => ((bits.edits[bit] ?? present & bit) ? sum | bit : sum), 0);
      await callWebHdfs('PUT', 'SETPERMISSION', path, { permission: wanted.toString(8) });
    }
    names.clear();
    bits.clear();
    changed();
  };
  const box = (bit: number, label: string) => (
    <input
      type="checkbox"
      aria-label={label}
      checked={bits.values[bit] === true}
      onChange={(event) => bits.edit(bit, event.currentTarget.checked)}
    />
  );
  return (
    <CollapsibleSection
      title="Owner and permissions"
      summary={`${status.owner} ${formatPermission(status.permission)}`}
      open
    >
      <InlineSaveForm action="Save" disabled={!names.isEdited && !bits.isEdited} refusal={refusals.own} run={save}>
        <label>
          Owner
          <input
            value={names.values.owner}
            disabled={refusals.administer !== undefined}
            title={refusals.administer}
            spellcheck={false}
            onInput={(event) => names.edit('owner', event.currentTarget.value)}
          />
        </label>
        <label>
          Group
          <input
            value={names.values.group}
            spellcheck={false}
            onInput={(event) => names.edit('group', event.currentTarget.value)}
          />
        </label>
        <table class="rights">
          <thead>
            <tr>
              <td />
              {WHAT.map((what) => (
                <th key={what} scope="col">
                  {what}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {WHO.map((who, row) => (
              <tr key={who}>
                <th scope="row">{who}</th>
                {WHAT.map((what, column) => (
                  <td key={what}>{box(1 << (8 - row * 3 - column), `${who}: ${what}`)}</td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
        {status.aclBit && <p class="muted">If the ACL has a mask, the row Group sets that mask.</p>}
        {isDirectory && (
          // biome-ignore lint/a11y/noLabelWithoutControl: the box stands in it
          <label class="check">
            {box(STICKY, 'Sticky bit')}
            Sticky bit: only owners can delete entries
          </label>
        )}
      </InlineSaveForm>
    </CollapsibleSection>
  );
}
