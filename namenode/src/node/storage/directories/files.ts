import { join } from 'node:path';
import { readPrivateText, writePrivateFile } from '@rfs/base/disk';
import type { Disk } from '@rfs/base/env';
import { StartRefused } from '@rfs/base/failure';

/** The directory of the journal, in a name directory. */
export const JOURNAL = 'journal';

/** The small text files of a name directory. Each directory has a copy of them. */
export const NODE_FILES = {
  secret: 'cluster-secret',
  /** The node has run in a secure cluster. */
  secure: 'closed',
  /** The namenode has run with a remote store. */
  remoteStore: 'remote-store',
  /** The nameservice that a spare was given to. */
  assignment: 'assignment',
  /** The namespace was given to Apache HDFS. */
  exported: 'exported',
  /** The console's links to monitoring. */
  monitoring: 'monitoring.json',
} as const;

/** Is in a name directory that has missed changes, until it is filled again. */
export const OUT_OF_DATE = 'out-of-date';

/** Is in a name directory from the first write of a restore to its last. */
export const RESTORING = 'restoring';

/** Is in a name directory from the first write of a cutover until Apache is fenced, or the cutover is aborted. */
export const ADOPTING = 'adopting';

/** Why the journal of this directory must not be used; undefined when it may. */
export function checkUpToDate(disk: Disk, directory: string): StartRefused | undefined {
  const marker = join(directory, OUT_OF_DATE);
  if (!disk.exists(marker)) return undefined;
  return new StartRefused(
    `${directory} has missed changes, and no other name directory has a journal. Bring the other directory back. If it ` +
      'is lost, empty all name directories of a member of a group. A single namenode goes on without these changes ' +
      `when you remove ${marker}`,
  );
}

/** Throws StartRefused after `rfs namenode --export`. */
export function checkNotExported(disk: Disk, directory: string): void {
  if (!disk.exists(join(directory, NODE_FILES.exported))) return;
  throw new StartRefused(
    'this file system was exported to Apache HDFS, and rfs would delete the blocks that were written since. To move in ' +
      'again, see "Moving in again" in docs/guides/clusters/moving-in.md',
  );
}

/** Makes the small files in `to` equal to those in `from`. */
export function copyNodeFiles(disk: Disk, from: string, to: string): void {
  for (const name of Object.values(NODE_FILES)) {
    const text = readPrivateText(join(from, name));
    const path = join(to, name);
    if (text === readPrivateText(path)) continue;
    if (text === undefined) removeDurably(disk, to, name);
    else writePrivateFile(path, text);
  }
}

/** Removes a file of `directory`, if it exists. */
export function removeDurably(disk: Disk, directory: string, name: string): void {
  if (!disk.exists(join(directory, name))) return;
  disk.removeSync(join(directory, name));
  disk.syncDirectorySync(directory);
}
