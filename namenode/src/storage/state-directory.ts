import { join } from 'node:path';
import { readPrivateText, writePrivateFile } from '@rfs/base/disk';
import type { Disk } from '@rfs/base/env';
import { StartRefused } from '@rfs/base/failure';
import { JournalCorruption } from '../consensus/journal/index.js';
import {
  currentStateDirectory,
  findStaleStateDirectories,
  readInstalledSnapshotRecord,
  recoverInstalledSnapshot,
} from '../consensus/state-transfer/index.js';
import type { OfflineCommandEnv } from '../environment/index.js';
import { createLmdbStore, removeLmdbStore } from '../store/index.js';
import { JOURNAL_DIRECTORY_NAME, NODE_METADATA_FILES, removeDurably } from './directories/files.js';

/**
 * Marks the directory so that `openStateDirectory` refuses it. Otherwise omitting `rfs.store` would abandon the remote
 * store.
 */
export function writeRemoteStoreMarker(directory: string): void {
  const path = join(directory, NODE_METADATA_FILES.remoteStore);
  if (readPrivateText(path) === undefined) writePrivateFile(path, 'This namenode does not start without rfs.store.\n');
}

/** Removes the marker of `writeRemoteStoreMarker`, because the namespace is in this directory again. */
export function removeRemoteStoreMarker(disk: Disk, directory: string): void {
  removeDurably(disk, directory, NODE_METADATA_FILES.remoteStore);
}

/**
 * Returns the directory of the state to start from. First it finishes the installation of another member's state if a
 * crash interrupted it, and removes directories that are no longer used. Throws StartRefused, JournalCorruption, or an error
 * if the record of the installed state is broken.
 */
export async function openStateDirectory(disk: Disk, directory: string, env: OfflineCommandEnv): Promise<string> {
  if (disk.exists(join(directory, NODE_METADATA_FILES.remoteStore))) {
    throw new StartRefused(
      `the namespace of ${directory} is in a remote store, but rfs.store is not set. Set it, or give --store. To leave ` +
        'that store, use rfs namenode --store URL --migrate-store local',
    );
  }
  const installed = readInstalledSnapshotRecord(disk, directory);
  if (installed !== undefined) {
    const { mark } = installed;
    const { clock, random } = env;
    const options = {
      disk,
      directory: join(directory, JOURNAL_DIRECTORY_NAME),
      clock,
      random: random.fork('installed'),
    };
    const canContinue = await new Promise<boolean>((resolve, reject) => {
      recoverInstalledSnapshot(mark, options, (result) => (result instanceof Error ? reject(result) : resolve(result)));
    });
    if (!canContinue)
      throw new JournalCorruption(options.directory, 0, `it is empty, but the state holds entry ${mark.index}`);
  }
  for (const stale of findStaleStateDirectories(disk, directory, installed)) removeLmdbStore(stale);
  const path = join(directory, currentStateDirectory(installed));
  if (installed === undefined) await createLmdbStore(disk, path);
  return path;
}
