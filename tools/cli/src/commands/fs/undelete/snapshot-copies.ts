import { listIfAllowed, statusIfAllowed } from '../filesystems/access.js';
import type { ShellFileSystem } from '../filesystems/contract.js';
import { joinPath, parentOf } from '../model/path.js';

/** The copy of `path` in the newest snapshot that has one which this user can reach. */
export async function findSnapshotCopy(files: ShellFileSystem, path: string): Promise<string | undefined> {
  for (let root: string | undefined = path; root !== undefined; root = parentOf(root)) {
    const directory = joinPath(root, '.snapshot');
    if ((await statusIfAllowed(files, directory)) === undefined) continue;
    const below = root === '/' ? path : path.slice(root.length);
    // The modification time of a snapshot is the time of its creation.
    for (const snapshot of (await listIfAllowed(files, directory)).sort((a, b) => b.modifiedMs - a.modifiedMs)) {
      if ((await statusIfAllowed(files, snapshot.path + below)) !== undefined) return snapshot.path + below;
    }
  }
  return undefined;
}
