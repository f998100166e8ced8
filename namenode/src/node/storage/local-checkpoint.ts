// The checkpoint that the only namenode of a group keeps beside its store, like the previous fsimage of HDFS. The name
// of its directory contains its log index, so that a start never opens a checkpoint that it has not verified.

import { basename, dirname, join } from 'node:path';
import { makeDurableDirectory } from '@rfs/base/disk';
import type { Disk } from '@rfs/base/env';
import { StartRefused } from '@rfs/base/failure';
import { StoreCorruption } from '@rfs/base/store';
import { type JournalCopySummary, journalHasEntry } from '../../consensus/journal/index.js';
import { createLmdbStore, LMDB_FILE } from '../../store/index.js';
import type { OfflineCommandEnv } from '../env.js';
import { moveFileReplacing, removeDirectory, replaceDirectory } from './directories/copy.js';
import { CHECKPOINT_STAGING_DIRECTORY } from './directories/files.js';
import { quarantineDamagedFiles, readClosedStoreLogPosition } from './store-check.js';

const NAME = /^checkpoint-(\d+)$/;
const pathOf = (nameDirectory: string, index: number): string => join(nameDirectory, `checkpoint-${index}`);

/** The log index of the newest complete checkpoint. Without one it is 0, which stands for the empty store. */
export function localCheckpointIndex(disk: Disk, nameDirectory: string): number {
  return disk
    .list(nameDirectory)
    .map((name) => Number(NAME.exec(name)?.[1] ?? 0))
    .filter((index) => index > 0 && disk.exists(localCheckpointFile(nameDirectory, index)))
    .reduce((a, b) => Math.max(a, b), 0);
}

/** The file of the checkpoint with this log index. */
export function localCheckpointFile(nameDirectory: string, index: number): string {
  return join(pathOf(nameDirectory, index), LMDB_FILE);
}

/** Makes a durable file the checkpoint. The previous one is removed only when the new name is durable. */
export async function commitLocalCheckpoint(
  disk: Disk,
  nameDirectory: string,
  file: string,
  index: number,
): Promise<void> {
  makeDurableDirectory(disk, pathOf(nameDirectory, index));
  await moveFileReplacing(file, localCheckpointFile(nameDirectory, index));
  await removeLocalCheckpoints(disk, nameDirectory, index);
}

/** Removes all complete and unfinished checkpoints, except the one with the log index `kept`. */
export async function removeLocalCheckpoints(disk: Disk, nameDirectory: string, kept = 0): Promise<void> {
  for (const name of disk.list(nameDirectory)) {
    const path = join(nameDirectory, name);
    if ((NAME.test(name) || name === CHECKPOINT_STAGING_DIRECTORY) && path !== pathOf(nameDirectory, kept))
      await removeDirectory(path);
  }
}

/**
 * Replaces a damaged store by a copy of the checkpoint, from which the start replays the journal. After a crash in
 * between, the store is missing, which counts as damage again. Throws StartRefused, without a change, if there is no
 * intact checkpoint from which the journal continues.
 */
export async function restoreLocalCheckpoint(
  env: Pick<OfflineCommandEnv, 'disk' | 'clock' | 'log'>,
  storeDirectory: string,
  journal: JournalCopySummary['log'] | undefined,
  damage: StoreCorruption,
): Promise<void> {
  const nameDirectory = dirname(storeDirectory);
  const index = localCheckpointIndex(env.disk, nameDirectory);
  const path = pathOf(nameDirectory, index);
  const refusal = (reason: string) => new StartRefused(`${storeDirectory}: ${damage.message}. ${reason}`);
  if (journal === undefined || journal.lastIndex === 0 || index < journal.firstIndex - 1)
    throw refusal('There is no checkpoint from which the journal continues');
  if (index > 0) {
    const position = await readClosedStoreLogPosition(env, path).catch((error) => {
      throw error instanceof StoreCorruption ? refusal(`${path} is damaged too: ${error.finding}`) : error;
    });
    if (!journalHasEntry(journal, position)) throw refusal(`${path} does not belong to the journal`);
  }
  env.log.error('the store is damaged, and is rebuilt from the journal', {
    finding: damage.finding,
    checkpoint: index,
  });
  await quarantineDamagedFiles(env, nameDirectory, [basename(storeDirectory)]);
  await (index > 0 ? replaceDirectory(path, [LMDB_FILE], storeDirectory) : createLmdbStore(env.disk, storeDirectory));
}
