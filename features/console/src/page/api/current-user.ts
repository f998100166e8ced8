import { effect, signal } from '@preact/signals';
import { actingUserName } from './acting-user.js';
import { getJson } from './console-api.js';

interface Me {
  readonly user: string;
  readonly superuser: boolean;
}

/** The user as the namenode sees them; undefined until it has responded. Until then the page forbids nothing. */
export const currentUser = signal<Me | undefined>(undefined);

/** Keeps {@link currentUser} up to date when the reader acts as another user. */
export function watchCurrentUser(): void {
  effect(() => {
    const requestedUser = actingUserName.value;
    currentUser.value = undefined;
    getJson<Me>('/me').then(
      (found) => {
        if (actingUserName.peek() === requestedUser) currentUser.value = found;
      },
      // Other requests of the page report the failure.
      () => undefined,
    );
  });
}

/** The reason to display on a disabled superuser-only control; undefined for a superuser. */
export function superuserRequiredReason(): string | undefined {
  const now = currentUser.value;
  return now === undefined || now.superuser ? undefined : `Only a superuser may do this. You are ${now.user}.`;
}
