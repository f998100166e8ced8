import { dirname } from 'node:path';
import { catchFileNotFound } from '@rfs/base/disk';
import { copyFile } from '../compress-dedup/data-file.js';
import type { FileSystem } from '../disk/file-system.js';
import type { ReplicaPaths } from '../disk/layout.js';
import type { LockedBlock } from '../replica-store.js';
import type { UnfinalizedReplica } from '../unfinalized-replica.js';
import { syncFile } from './fsync.js';

/**
 * Must be called before existing files of a replica are changed. A file with a second hard link is part of a backup or
 * of an upgrade's `previous` directory, which must not change (LocalReplica.breakHardLinksIfNeeded).
 */
export async function breakHardLinks(
  files: FileSystem,
  replica: UnfinalizedReplica,
  { data, meta }: ReplicaPaths,
): Promise<void> {
  for (const path of [data, meta]) {
    if ((await catchFileNotFound(files.linkCount(path), 0)) > 1)
      await replaceByCopy(files, replica, path, (to) => copyFile(files, path, to));
  }
}

/**
 * Replaces the data file of a finalized replica by a plain copy, which can be changed. Readers
 * that still have the old file open do not see the changes.
 */
export async function unshareDataFile(
  { store: { files, runJob } }: LockedBlock,
  replica: UnfinalizedReplica,
  path: string,
): Promise<void> {
  const lengthBytes = replica.onDiskBytes;
  await replaceByCopy(files, replica, path, (to) =>
    runJob('copyContent', { from: path, lengthBytes, to, keptBytes: lengthBytes }),
  );
  replica.volume.savings.delete(replica.blockId);
  await files.syncDirectory(dirname(path));
}

async function replaceByCopy(
  files: FileSystem,
  { volume, blockId }: UnfinalizedReplica,
  path: string,
  copy: (to: string) => Promise<void>,
): Promise<void> {
  const staged = `${volume.directories.tmp}/unshared_${blockId}`;
  try {
    await copy(staged);
    await syncFile(files, staged);
    await files.rename(staged, path);
  } catch (error) {
    await files.remove(staged);
    throw error;
  }
}
