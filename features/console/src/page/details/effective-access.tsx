import type { UserAccessExplanation } from '@rfs/namenode/admin';
import { useState } from 'preact/hooks';
import { currentUser, getJson, superuserRequiredReason } from '../api/index.js';
import { CollapsibleSection, InlineSaveForm, useRequest } from '../shared/index.js';
import type { DetailsSectionProps } from './props.js';

/** What a user may do at the path, and which policy, ACL or mode decides. */
export function EffectiveAccessSection({ path, status }: DetailsSectionProps) {
  const [named, setNamed] = useState<string>();
  /** The last check. It is repeated whenever the entry changes. */
  const [checked, setChecked] = useState<{ readonly user: string }>();
  const { value: explanation, failure } = useRequest(
    async () => checked && getJson<UserAccessExplanation>(`/access?${new URLSearchParams({ ...checked, path })}`),
    [checked, path, status],
  );
  const user = (named ?? currentUser.value?.user ?? '').trim();
  return (
    <CollapsibleSection title="Effective permissions" summary="">
      <InlineSaveForm action="Check access" disabled={user === ''} run={async () => setChecked({ user })}>
        <label>
          Check for
          <input
            value={named ?? user}
            disabled={superuserRequiredReason() !== undefined}
            title={superuserRequiredReason()}
            spellcheck={false}
            onInput={(event) => setNamed(event.currentTarget.value)}
          />
        </label>
      </InlineSaveForm>
      {failure !== undefined && (
        <p class="failure" role="alert">
          {failure}
        </p>
      )}
      {explanation?.actions.map(({ action, allowed, reason }) => (
        <p key={action}>
          {checked?.user} {allowed ? 'may' : 'may not'} {action} it: <span class="muted">{reason}</span>
        </p>
      ))}
    </CollapsibleSection>
  );
}
