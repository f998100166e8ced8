import { join } from 'node:path';
import { readPrivateText, writePrivateFile } from '@rfs/base/disk';
import type { Disk } from '@rfs/base/env';
import { StartRefused } from '@rfs/base/failure';

/** The directory of the journal, in a name directory. */
export const JOURNAL_DIRECTORY_NAME = 'journal';

/** The small text files of a name directory. Each directory has a copy of them. */
export const NODE_METADATA_FILES = {
  secret: 'cluster-secret',
  /** Marks that the node has run in a secure cluster. */
  secure: 'closed',
  /** Marks that the namenode has run with a remote store. */
  remoteStore: 'remote-store',
  /** The nameservice that a spare was assigned to. */
  assignment: 'assignment',
  /** Marks that the namespace was handed back to Apache HDFS with `rfs namenode --export`. */
  exported: 'exported',
  /** Marks that the member has stopped because another Raft group has taken over. */
  superseded: 'superseded',
  /** The console's links to monitoring. */
  monitoring: 'monitoring.json',
} as const;

/** The IntegrityHistory, in the first name directory. */
export const INTEGRITY_HISTORY_FILE = 'integrity';

/** The directory with the last store or journal that was replaced because of damage. rfs never reads it. */
export const DAMAGED_FILES_DIRECTORY = 'damaged';

/** The directory of a checkpoint until it is verified. */
export const CHECKPOINT_STAGING_DIRECTORY = 'checkpoint.new';

/** Marks a name directory that has missed changes, until it is restored. */
export const STALE_NAME_DIRECTORY_MARKER = 'out-of-date';

/** Marks a name directory while a restore is writing to it. */
export const RESTORING_MARKER = 'restoring';

/** Marks a name directory from the first write of a cutover until Apache HDFS is fenced or the cutover is aborted. */
export const CUTOVER_MARKER = 'adopting';

/** Why the journal of this directory must not be used; undefined when it may. */
export function checkNameDirectoryCurrent(disk: Disk, directory: string): StartRefused | undefined {
  const marker = join(directory, STALE_NAME_DIRECTORY_MARKER);
  if (!disk.exists(marker)) return undefined;
  return new StartRefused(
    `${directory} has missed changes, and no other name directory has a journal. Restore the other directory. If ` +
      'it is lost and another namenode is healthy, empty all name directories of this member. To start a single namenode ' +
      `without these changes, remove ${marker}`,
  );
}

/** Throws StartRefused after `rfs namenode --export`. */
export function checkNotExportedToApache(disk: Disk, directory: string): void {
  if (!disk.exists(join(directory, NODE_METADATA_FILES.exported))) return;
  throw new StartRefused(
    'this file system was exported to Apache HDFS, and rfs would delete the blocks written since the export. To ' +
      'migrate again, see docs/migrate/rollback.md',
  );
}

/** Makes the small files in `to` equal to those in `from`. */
export function copyNodeMetadataFiles(disk: Disk, from: string, to: string): void {
  for (const name of Object.values(NODE_METADATA_FILES)) {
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
