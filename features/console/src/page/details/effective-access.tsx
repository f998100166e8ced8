import type { UserAccessExplanation } from '@rfs/namenode/admin';
import { useState } from 'preact/hooks';
import { currentUser, getJson, superuserRequiredReason } from '../api/index.js';
import { CollapsibleSection, InlineSaveForm } from '../shared/index.js';
import type { DetailsSectionProps } from './props.js';

/** What a user may do at the path, and which policy, ACL or mode decides. */
export function EffectiveAccessSection({ path }: DetailsSectionProps) {
  const [named, setNamed] = useState<string>();
  const [explanation, setExplanation] = useState<
    UserAccessExplanation & { readonly path: string; readonly user: string }
  >();
  const user = named ?? currentUser.value?.user ?? '';
  const check = async () => {
    setExplanation({
      ...(await getJson<UserAccessExplanation>(`/access?${new URLSearchParams({ user, path })}`)),
      path,
      user,
    });
  };
  return (
    <CollapsibleSection title="Effective permissions" summary="">
      <InlineSaveForm action="Check access" disabled={user === ''} run={check}>
        <label>
          Check for
          <input
            value={user}
            disabled={superuserRequiredReason() !== undefined}
            title={superuserRequiredReason()}
            spellcheck={false}
            onInput={(event) => setNamed(event.currentTarget.value)}
          />
        </label>
      </InlineSaveForm>
      {explanation?.path === path &&
        explanation.actions.map(({ action, allowed, reason }) => (
          <p key={action}>
            {explanation.user} {allowed ? 'may' : 'may not'} {action} it: <span class="muted">{reason}</span>
          </p>
        ))}
    </CollapsibleSection>
  );
}
