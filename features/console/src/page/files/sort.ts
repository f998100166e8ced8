import type { FileStatus } from '../api/index.js';

export type SortKey = 'name' | 'length' | 'modificationTime' | 'owner' | 'permission' | 'replication';

export interface SortOrder {
  readonly key: SortKey;
  readonly down: boolean;
}

/**
 * The entries that match the filter, sorted, with directories before files. Sorting by name reuses the namenode's
 * order.
 */
export function filterAndSortEntries(
  entries: readonly FileStatus[],
  filter: string,
  { key, down }: SortOrder,
): readonly FileStatus[] {
  const fits = matcher(filter);
  const found = fits === undefined ? entries : entries.filter((entry) => fits(entry.pathSuffix));
  const directories: FileStatus[] = [];
  const others: FileStatus[] = [];
  for (const entry of found) (entry.type === 'DIRECTORY' ? directories : others).push(entry);
  for (const group of [directories, others]) {
    if (key !== 'name') group.sort((a, b) => (a[key] < b[key] ? -1 : a[key] > b[key] ? 1 : 0));
    if (down) group.reverse();
  }
  return directories.length === 0 ? others : directories.concat(others);
}

/** `*` stands for anything, as in the shell; other text may stand anywhere in the name. */
function matcher(filter: string): ((name: string) => boolean) | undefined {
  const wanted = filter.trim().toLowerCase();
  if (wanted === '') return undefined;
  if (!wanted.includes('*')) return (name) => name.toLowerCase().includes(wanted);
  const [first = '', ...middle] = wanted.split('*');
  const last = middle.pop() ?? '';
  // The earliest place of each part leaves the most room for the next, so nothing is tried twice.
  return (name) => {
    const text = name.toLowerCase();
    let at = first.length;
    for (const part of middle) {
      const found = text.indexOf(part, at);
      if (found < 0) return false;
      at = found + part.length;
    }
    return text.startsWith(first) && text.slice(at).endsWith(last);
  };
}
