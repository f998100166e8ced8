// The checkpoint that the only namenode of a group keeps beside its store, like the previous fsimage of HDFS. The name
// of its directory contains its log index and the id of its journal, so that a start recognizes its own checkpoint
// without opening a file that it has not verified.

import { basename, dirname, join } from 'node:path';
import { makeDurableDirectory } from '@rfs/base/disk';
import type { Disk } from '@rfs/base/env';
import { StartRefused } from '@rfs/base/failure';
import { StoreCorruption } from '@rfs/base/store';
import { type JournalCopySummary, journalHasEntry } from '../consensus/journal/index.js';
import { isGapFillable } from '../consensus/replicator/index.js';
import type { OfflineCommandEnv } from '../environment/index.js';
import { createLmdbStore, LMDB_FILE } from '../store/index.js';
import { moveFileReplacing, removeDirectory, replaceDirectory } from './directories/copy.js';
import { CHECKPOINT_STAGING_DIRECTORY } from './directories/files.js';
import { quarantineDamagedFiles, readClosedStoreLogPosition } from './store-check.js';

const NAME = /^checkpoint-(\d+)-([0-9a-f]+)$/;

/** The directory of the checkpoint with this log index. */
export function localCheckpointPath(nameDirectory: string, index: number, journalId: string): string {
  return join(nameDirectory, `checkpoint-${index}-${journalId}`);
}

/**
 * The log index of the newest complete checkpoint. Without one it is 0, which stands for the empty store.
 * @param journalId without it, the checkpoints of all journals count
 */
export function localCheckpointIndex(disk: Disk, nameDirectory: string, journalId?: string): number {
  let newest = 0;
  for (const name of disk.list(nameDirectory)) {
    const [, index, id] = NAME.exec(name) ?? [];
    if (id !== undefined && id === (journalId ?? id) && disk.exists(join(nameDirectory, name, LMDB_FILE)))
      newest = Math.max(newest, Number(index));
  }
  return newest;
}

/** Makes a durable file the checkpoint at `path`. The previous one is removed only when the new name is durable. */
export async function commitLocalCheckpoint(disk: Disk, file: string, path: string): Promise<void> {
  makeDurableDirectory(disk, path);
  await moveFileReplacing(file, join(path, LMDB_FILE));
  await removeLocalCheckpoints(disk, dirname(path), path);
}

/** Removes all complete and unfinished checkpoints, except the one at the path `kept`. */
export async function removeLocalCheckpoints(disk: Disk, nameDirectory: string, kept?: string): Promise<void> {
  for (const name of disk.list(nameDirectory)) {
    const path = join(nameDirectory, name);
    if ((NAME.test(name) || name === CHECKPOINT_STAGING_DIRECTORY) && path !== kept) await removeDirectory(path);
  }
}

/**
 * Replaces a damaged store by a copy of the checkpoint, from which the start replays the journal. After a crash in
 * between, the store is missing, which counts as damage again. Throws StartRefused, without a change, if there is no
 * intact checkpoint from which the journal continues, if necessary with entries from other members. Throws
 * JournalCorruption if damage in the journal is the reason.
 */
export async function restoreLocalCheckpoint(
  env: Pick<OfflineCommandEnv, 'disk' | 'clock' | 'log'>,
  storeDirectory: string,
  journal: Pick<JournalCopySummary, 'id' | 'log' | 'damage' | 'memberships' | 'owner'> | undefined,
  damage: StoreCorruption,
): Promise<void> {
  const nameDirectory = dirname(storeDirectory);
  const index = localCheckpointIndex(env.disk, nameDirectory, journal?.id);
  const refusal = (reason: string) => new StartRefused(`${storeDirectory}: ${damage.message}. ${reason}`);
  const hasGap =
    journal?.damage !== undefined && isGapFillable({ ...journal, firstIndex: journal.log.firstIndex }, index);
  if (journal === undefined || journal.log.lastIndex === 0 || (index < journal.log.firstIndex - 1 && !hasGap))
    throw journal?.damage?.cause ?? refusal('There is no checkpoint from which the journal continues');
  const path = localCheckpointPath(nameDirectory, index, journal.id);
  if (index > 0) {
    const position = await readClosedStoreLogPosition(env, path).catch((error) => {
      throw error instanceof StoreCorruption ? refusal(`${path} is damaged too: ${error.finding}`) : error;
    });
    if (!hasGap && !journalHasEntry(journal.log, position)) throw refusal(`${path} does not belong to the journal`);
  }
  env.log.error('the store is damaged, and is rebuilt from the journal', {
    finding: damage.finding,
    checkpoint: index,
  });
  await quarantineDamagedFiles(env, nameDirectory, [basename(storeDirectory)]);
  await (index > 0 ? replaceDirectory(path, [LMDB_FILE], storeDirectory) : createLmdbStore(env.disk, storeDirectory));
}
