import { useState } from 'preact/hooks';
import { callWebHdfs } from '../api/index.js';
import { CollapsibleSection, formatPermission, InlineSaveForm } from '../shared/index.js';
import type { DetailsSectionProps } from './props.js';

const WHO = ['Owner', 'Group', 'Others'];
const WHAT = ['Read', 'Write', 'Execute'];
const STICKY = 0o1000;

/** Owner, group and permissions. */
export function PermissionsSection({ path, status, refusals, changed }: DetailsSectionProps) {
  const [owner, setOwner] = useState(status.owner);
  const [group, setGroup] = useState(status.group);
  const old = Number.parseInt(status.permission, 8);
  const [bits, setBits] = useState(old);
  const isDirectory = status.type === 'DIRECTORY';
  const save = async () => {
    if (owner !== status.owner || group !== status.group) await callWebHdfs('PUT', 'SETOWNER', path, { owner, group });
    if (bits !== old) await callWebHdfs('PUT', 'SETPERMISSION', path, { permission: bits.toString(8) });
    changed();
  };
  const box = (bit: number, label: string) => (
    <input
      type="checkbox"
      aria-label={label}
      checked={(bits & bit) !== 0}
      onChange={(event) => setBits(event.currentTarget.checked ? bits | bit : bits & ~bit)}
    />
  );
  return (
    <CollapsibleSection
      title="Owner and permissions"
      summary={`${status.owner} ${formatPermission(status.permission)}`}
      open
    >
      <InlineSaveForm
        action="Save"
        disabled={owner === status.owner && group === status.group && bits === old}
        refusal={refusals.own}
        run={save}
      >
        <label>
          Owner
          <input
            value={owner}
            disabled={refusals.administer !== undefined}
            title={refusals.administer}
            spellcheck={false}
            onInput={(event) => setOwner(event.currentTarget.value)}
          />
        </label>
        <label>
          Group
          <input value={group} spellcheck={false} onInput={(event) => setGroup(event.currentTarget.value)} />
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
