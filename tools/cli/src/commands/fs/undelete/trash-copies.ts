import { pushAll } from '@rfs/base/collections';
import { trashCheckpointTime } from '@rfs/base/java-text';
import type { FileStatus } from '@rfs/client/dfs';
import { withoutTrashTime } from '@rfs/client/trash';
import { isAccessAllowed, listIfAllowed } from '../filesystems/access.js';
import type { ShellFileSystem } from '../filesystems/contract.js';
import { baseName, joinPath, parentOf } from '../model/path.js';

/** An entry in a trash. */
export interface TrashCopy {
  readonly status: FileStatus;
  /** The latest time at which it can have been moved there, in ms since 1970. A trash records no exact time. */
  readonly movedByMs: number;
}

/** The trash directories of this user that can have a path. */
export async function ownTrashRoots(files: ShellFileSystem, path: string): Promise<string[]> {
  return [...new Set([await files.trashRootOf(path), ...(await files.trashRoots())])];
}

/** The trash directories of other users that can have a path. The search ends at the first one that is private. */
export async function otherTrashRoots(files: ShellFileSystem, path: string): Promise<string[]> {
  const own = await files.trashRootOf(path);
  // A trash is HOME/.Trash, or DIRECTORY/.Trash/USER.
  const [ofUser, below] = baseName(own) === '.Trash' ? [parentOf(own) ?? '/', '/.Trash'] : [own, ''];
  const roots: string[] = [];
  for (const { kind, path: each } of await listIfAllowed(files, parentOf(ofUser) ?? '/')) {
    if (kind !== 'directory' || each === ofUser) continue;
    const root = each + below;
    if (!(await isAccessAllowed(files.status(`${root}/Current`)))) break;
    roots.push(root);
  }
  return roots;
}

/** The entries in these trash directories that were deleted from `path`, the most recently deleted first. */
export async function findTrashCopies(
  files: ShellFileSystem,
  roots: readonly string[],
  path: string,
): Promise<TrashCopy[]> {
  const checkpoints: { readonly status: FileStatus; readonly timeMs: number }[] = [];
  for (const root of roots) {
    for (const status of await listIfAllowed(files, root)) {
      const name = baseName(status.path);
      const timeMs = name === 'Current' ? Number.MAX_SAFE_INTEGER : trashCheckpointTime(name);
      if (timeMs !== undefined) checkpoints.push({ status, timeMs });
    }
  }
  checkpoints.sort((a, b) => b.timeMs - a.timeMs || b.status.modifiedMs - a.status.modifiedMs);
  let copies = checkpoints.map(({ status }): TrashCopy => ({ status, movedByMs: 0 }));
  for (const name of path.split('/').filter(Boolean)) {
    const children: TrashCopy[] = [];
    for (const copy of copies) pushAll(children, await childrenNamed(files, copy, name));
    copies = children;
  }
  return copies;
}

/**
 * The entries that may have been moved into the copy of a directory since `startMs`.
 * @param copy the copy of `directory` in a trash
 */
export async function* recentTrashEntries(
  files: ShellFileSystem,
  copy: TrashCopy,
  directory: string,
  startMs: number,
): AsyncGenerator<{ readonly source: string; readonly path: string; readonly isTaken: boolean }, void> {
  if (copy.status.kind !== 'directory') return;
  const children = await childrenOf(files, copy);
  const names = new Set(children.map(({ status }) => baseName(status.path)));
  // A move appends the time only to a name that is taken.
  const versionsByName = Map.groupBy(children, ({ status }) => {
    const name = baseName(status.path);
    return names.has(withoutTrashTime(name)) ? withoutTrashTime(name) : name;
  });
  for (const [name, versions] of versionsByName) {
    const path = joinPath(directory, name);
    const present = await files.status(path);
    for (const version of versions) {
      if (present?.kind === 'directory' && version.status.kind === 'directory')
        yield* recentTrashEntries(files, version, path, startMs);
      else if (version.movedByMs >= startMs)
        yield { source: version.status.path, path, isTaken: present !== undefined || version !== versions.at(-1) };
    }
  }
}

/** The child with this name, after those that were deleted later under the same name. */
async function childrenNamed(files: ShellFileSystem, parent: TrashCopy, name: string): Promise<TrashCopy[]> {
  if (parent.status.kind !== 'directory') return [];
  const path = joinPath(parent.status.path, name);
  const children = await childrenOf(files, parent);
  if (!children.some(({ status }) => status.path === path)) return [];
  return children
    .filter(({ status }) => status.path === path || withoutTrashTime(baseName(status.path)) === name)
    .reverse();
}

async function childrenOf(files: ShellFileSystem, parent: TrashCopy): Promise<TrashCopy[]> {
  // A move changes the modification time of the directory that it moves into, and of none below.
  const movedByMs = Math.max(parent.movedByMs, parent.status.modifiedMs);
  return (await listIfAllowed(files, parent.status.path)).map((status) => ({ status, movedByMs }));
}
