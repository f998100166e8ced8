import { signal } from '@preact/signals';

const KEY = 'rfs.user';

/**
 * Who the reader acts as, which every request says (`user.name`, as WebHDFS has it without security). Empty: the
 * namenode's own guest, who may look only.
 */
export const user = signal(readUser());

/** Acts as somebody else from now on, also after the page was closed. */
export function actAs(name: string): void {
  user.value = name;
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
