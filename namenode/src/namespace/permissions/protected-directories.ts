import { failure } from '@rfs/protocol/exceptions';
import { type Directory, type Inode, InodeKind } from '../inodes/inode.js';
import type { Refusal } from '../refusal.js';
import type { NamespaceLimits } from '../rows/limits.js';
import { hasReservedPrefix, joinPath, splitPath } from '../tree/path.js';
import type { ResolvedPath } from '../tree/resolved-path.js';
import type { InodeTree } from '../tree/tree.js';

/**
 * Converts the setting for the limits. Paths that are not absolute, or reserved, are ignored
 * (FSDirectory.normalizePaths).
 */
export function normalizeProtectedDirectories(setting: readonly string[]): string {
  const paths = new Set<string>();
  for (const path of setting) {
    const components = splitPath(path);
    if (path.startsWith('/') && !hasReservedPrefix(components)) paths.add(joinPath(withoutDots(components)));
  }
  return [...paths].sort().join();
}

function withoutDots(components: readonly string[]): string[] {
  const names: string[] = [];
  for (const name of components) {
    if (name === '..') names.pop();
    else if (name !== '.') names.push(name);
  }
  return names;
}

/**
 * Refuses to delete or move a non-empty directory that is protected, that contains a non-empty protected directory, or
 * (if configured) that is below a protected directory. This applies to superusers too
 * (DFSUtil.checkProtectedDescendants).
 */
export function checkProtectedDirectories(
  { tree, limits }: { readonly tree: InodeTree; readonly limits: NamespaceLimits },
  { last, text }: ResolvedPath,
): Refusal | undefined {
  if (limits.protectedDirectories === '' || !hasEntries(last)) return undefined;
  const paths = limits.protectedDirectories.split(',');
  if (paths.includes(text)) return refusal(`non-empty protected directory ${text}`);
  const below = paths.find((path) => path.startsWith(`${text}/`) && hasEntries(descendant(tree, last, path, text)));
  if (below !== undefined) return refusal(`non-empty protected subdirectory ${below}`);
  if (!limits.protectedSubdirectories) return undefined;
  const above = paths.findLast((path) => text.startsWith(`${path}/`));
  return above === undefined ? undefined : refusal(`subdirectory under protected subdirectory ${above}`);
}

function hasEntries(inode: Inode | undefined): inode is Directory {
  return inode?.kind === InodeKind.DIRECTORY && inode.childCount > 0;
}

function descendant(tree: InodeTree, top: Directory, path: string, topPath: string): Inode | undefined {
  let at: Inode | undefined = top;
  for (const name of splitPath(path.slice(topPath.length))) {
    if (at?.kind !== InodeKind.DIRECTORY) return undefined;
    at = tree.child(at, name);
  }
  return at;
}

function refusal(what: string): Refusal {
  return failure('AccessControlException', `Cannot delete/rename ${what}`);
}
