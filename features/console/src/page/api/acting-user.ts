import { signal } from '@preact/signals';

const KEY = 'rfs.user';

/**
 * The user name that is sent with every request (`user.name`, as in WebHDFS without security). If empty, the namenode's
 * read-only guest user applies.
 */
export const actingUserName = signal(readUser());

/** Switches to another user. The choice persists after the page is closed. */
export function switchUser(name: string): void {
  actingUserName.value = name;
  localStorage.setItem(KEY, name);
}

/** A link may name the user: `/?user.name=alice`. */
function readUser(): string {
  const url = new URL(location.href);
  const named = url.searchParams.get('user.name');
  if (named === null) return localStorage.getItem(KEY) ?? '';
  localStorage.setItem(KEY, named);
  url.searchParams.delete('user.name');
  history.replaceState(history.state, '', url);
  return named;
}
