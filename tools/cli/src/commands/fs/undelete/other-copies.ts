import { escapeGlob, quoteShellWord } from '@rfs/base/text';
import type { ShellFileSystem } from '../filesystems/contract.js';
import { qualifyPath } from '../model/path-item.js';
import { findSnapshotCopy } from './snapshot-copies.js';
import { findTrashCopies, otherTrashRoots, ownTrashRoots } from './trash-copies.js';

/** A path as an argument of a printed command that expands wildcards. */
export function pathArgument(files: ShellFileSystem, path: string): string {
  return quoteShellWord(escapeGlob(qualifyPath(files, path)));
}

/**
 * One line for each copy of a path in a trash, and for the one in the newest snapshot.
 * @param purpose whether the command in each line restores the copy or lists its entries
 */
export async function describeOtherCopies(
  files: ShellFileSystem,
  path: string,
  purpose: 'restore' | 'list',
): Promise<string[]> {
  const word = (each: string): string => pathArgument(files, each);
  const line = (place: string, copy: string, restore: string): string =>
    `${place} has ${path}. To ${purpose} it, run: rfs fs ` +
    (purpose === 'list' ? `-ls ${word(copy)}` : `${restore} ${word(copy)} ${word(path)}`);
  const own = await findTrashCopies(files, await ownTrashRoots(files, path), path);
  const others = await findTrashCopies(files, await otherTrashRoots(files, path), path);
  const snapshot = await findSnapshotCopy(files, path);
  return [
    ...own.map(({ status }) => line('Your trash', status.path, '-mv')),
    ...others.map(({ status }) => line("Another user's trash", status.path, '-mv')),
    ...(snapshot === undefined ? [] : [line('A snapshot', snapshot, '-cp -ptopax')]),
  ];
}
