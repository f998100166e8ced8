import { useMemo } from 'preact/hooks';
import { type DirectorySpaceUsage, type FileStatus, getJson } from '../api/index.js';
import { useRequest } from '../shared/index.js';
import { listingReloadCounter } from './listing.js';

/** The maximum number of largest entries that the namenode returns. */
const LARGEST = '1000';

/** An entry whose `length` is that of all files below it, if it is a directory and `isSummed`. */
export interface EntryWithTotalSize extends FileStatus {
  readonly isSummed?: true;
}

/**
 * Adds the sizes of directories when they arrive. Those that the user may not read have none, and neither have those that
 * are not among the largest entries.
 */
export function useDirectorySizes(path: string, entries: readonly FileStatus[]): readonly EntryWithTotalSize[] {
  // `.snapshot` is not a real directory.
  const isWanted = !path.endsWith('/.snapshot') && entries.some(({ type }) => type === 'DIRECTORY');
  const { value: space } = useRequest(
    async () =>
      isWanted ? getJson<DirectorySpaceUsage>(`/space?${new URLSearchParams({ path, top: LARGEST })}`) : undefined,
    [path, isWanted, listingReloadCounter()],
  );
  return useMemo(() => {
    if (space === undefined) return entries;
    const lengths = new Map(space.children.map(({ name, lengthBytes }) => [name, lengthBytes]));
    return entries.map((entry) => {
      const length = entry.type === 'DIRECTORY' ? lengths.get(entry.pathSuffix) : undefined;
      return typeof length === 'number' ? { ...entry, length, isSummed: true } : entry;
    });
  }, [entries, space]);
}
