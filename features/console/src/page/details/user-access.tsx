import { useState } from 'preact/hooks';
import { getJson, me, superuserOnly } from '../api/index.js';
import { Section, SmallForm } from '../parts/index.js';
import type { SectionProps } from './props.js';

interface Explained {
  readonly actions: readonly { readonly action: string; readonly allowed: boolean; readonly reason: string }[];
}

/** What a user may do at the path, and which policy, ACL or mode decides. */
export function UserAccess({ path }: SectionProps) {
  const [named, setNamed] = useState<string>();
  const [answer, setAnswer] = useState<Explained & { readonly path: string; readonly user: string }>();
  const user = named ?? me.value?.user ?? '';
  const check = async () => {
    setAnswer({ ...(await getJson<Explained>(`/access?${new URLSearchParams({ user, path })}`)), path, user });
  };
  return (
    <Section title="Effective permissions" summary="">
      <SmallForm action="Check access" disabled={user === ''} run={check}>
        <label>
          Check for
          <input
            value={user}
            disabled={superuserOnly() !== undefined}
            title={superuserOnly()}
            spellcheck={false}
            onInput={(event) => setNamed(event.currentTarget.value)}
          />
        </label>
      </SmallForm>
      {answer?.path === path &&
        answer.actions.map(({ action, allowed, reason }) => (
          <p key={action}>
            {answer.user} {allowed ? 'may' : 'may not'} {action} it: <span class="muted">{reason}</span>
          </p>
        ))}
    </Section>
  );
}
