import { effect, signal } from '@preact/signals';
import { getJson } from './console.js';
import { user } from './identity.js';

interface Me {
  readonly user: string;
  readonly superuser: boolean;
}

/** The user as the namenode sees them; undefined until it has responded. Until then the page forbids nothing. */
export const me = signal<Me | undefined>(undefined);

/** Keeps {@link me} up to date when the reader acts as another user. */
export function watchMe(): void {
  effect(() => {
    const asked = user.value;
    me.value = undefined;
    getJson<Me>('/me').then(
      (found) => {
        if (user.peek() === asked) me.value = found;
      },
      // Other requests of the page report the failure.
      () => undefined,
    );
  });
}

/** The reason to display on a disabled superuser-only control; undefined for a superuser. */
export function superuserOnly(): string | undefined {
  const now = me.value;
  return now === undefined || now.superuser ? undefined : `Only a superuser may do this. You are ${now.user}.`;
}
