import { join } from 'node:path';
import { promisify } from 'node:util';
import { NewerRelease, StartRefused } from '@rfs/base/failure';
import { StoreCorruption } from '@rfs/base/store';
import { bootId } from '@rfs/base/system';
import { integrityHistoryAtStart } from '../../consensus/integrity/index.js';
import {
  inspectJournal,
  type JournalCopySummary,
  JournalCorruption,
  journalHasEntry,
} from '../../consensus/journal/index.js';
import { isSoleVoterIn } from '../../consensus/replicator/index.js';
import {
  commitInstalledSnapshotRecord,
  currentStateDirectory,
  type InstalledSnapshotRecord,
  prepareInstalledSnapshotRecord,
  readInstalledSnapshotRecord,
  removeInstalledSnapshotRecord,
  type StateLogPosition,
} from '../../consensus/state-transfer/index.js';
import type { OfflineCommandEnv } from '../../environment/index.js';
import { LMDB_FILE } from '../../store/index.js';
import { IntegrityHistoryFile } from '../integrity-history-file.js';
import { localCheckpointIndex } from '../local-checkpoint.js';
import { openStateDirectory } from '../state-directory.js';
import { readClosedStoreLogPosition, startupStoreCheckBytes } from '../store-check.js';
import { replaceDirectory } from './copy.js';
import {
  checkNameDirectoryCurrent,
  copyNodeMetadataFiles,
  JOURNAL_DIRECTORY_NAME,
  removeDurably,
  STALE_NAME_DIRECTORY_MARKER,
} from './files.js';

/** The store in a name directory. */
interface StoreCopy {
  readonly directory: string;
  readonly installed: InstalledSnapshotRecord | undefined;
  readonly applied: Record<keyof StateLogPosition, number>;
}

/** What one name directory holds. An error says why its journal or store cannot be used. */
interface Found {
  readonly directory: string;
  readonly journal: JournalCopySummary | Error | undefined;
  readonly store: StoreCopy | Error | undefined;
}

type Source = Found & { readonly journal: JournalCopySummary };

/**
 * Before startup, gives all name directories the newest journal and a store from which that journal continues
 * (FSImage.recoverTransitionRead). A crash in between does not affect the source directories. Throws StartRefused or
 * JournalCorruption if no directory is known to have all changes.
 * @param hasStore false for a journal node, and with a remote store
 * @returns the lowest log index of the stores in the redundant name directories
 */
export async function restoreNameDirectories(
  directories: readonly string[],
  hasStore: boolean,
  env: OfflineCommandEnv,
): Promise<number> {
  const { disk, log } = env;
  const all: Found[] = [];
  const before = new IntegrityHistoryFile(directories[0] as string, log).current;
  const checkBytes = startupStoreCheckBytes({ ...before, ...integrityHistoryAtStart(before, 0, bootId()) });
  for (const directory of directories) {
    // The store comes first: opening it may finish the installation of a snapshot, which resets the journal.
    const store = hasStore ? await storeIn(directory, env, checkBytes).catch(unlessNewer) : undefined;
    all.push({ directory, store, journal: inspect(directory, env) });
  }
  const source = newestJournal(all);
  // A member of a group fetches the entries that its journals have lost.
  const isInGroup = source !== undefined && !isSoleVoterIn(source.journal);
  if (!isInGroup) checkNothingIsNewer(all, source);
  if (source === undefined) return 0;
  const fits = (store: Found['store']): store is StoreCopy =>
    isUsable(store) &&
    (journalHasEntry(source.journal.log, store.applied) || store.applied.index > source.journal.log.lastIndex);
  const best = all.map(({ store }) => store).find(fits);
  const [first] = all as [Found];
  // The start deals with a store that no other directory can replace, if it is damaged or has a checkpoint.
  const mayRebuild =
    first.store instanceof StoreCorruption || localCheckpointIndex(disk, first.directory, source.journal.id) > 0;
  if (hasStore && best === undefined && !mayRebuild) throw errorIn(all.map(({ store }) => store)) ?? noStore(source);

  if (!isUsable(first.journal)) copyNodeMetadataFiles(disk, source.directory, first.directory);
  const indexes: number[] = [];
  for (const { directory, journal, store } of all) {
    if (!isUsable(journal) || journal.fingerprint !== source.journal.fingerprint) {
      log.warn('restoring the journal of a name directory', {
        directory,
        from: source.directory,
        ...reasonOf(journal),
      });
      const from = join(source.directory, JOURNAL_DIRECTORY_NAME);
      await replaceDirectory(from, disk.list(from), join(directory, JOURNAL_DIRECTORY_NAME));
    }
    const isKept = fits(store) && store.installed?.name === best?.installed?.name;
    if (best !== undefined && !isKept) {
      log.warn('restoring the store of a name directory', { directory, from: best.directory, ...reasonOf(store) });
      await copyStore(best, directory, env);
    }
    indexes.push((isKept ? store : best)?.applied.index ?? 0);
    removeDurably(disk, directory, STALE_NAME_DIRECTORY_MARKER);
  }
  return indexes.slice(1).reduce((a, b) => Math.min(a, b));
}

function inspect(directory: string, { disk }: OfflineCommandEnv): Found['journal'] {
  const refusal = checkNameDirectoryCurrent(disk, directory);
  if (refusal !== undefined) return refusal;
  try {
    return inspectJournal(disk, join(directory, JOURNAL_DIRECTORY_NAME));
  } catch (error) {
    if (error instanceof JournalCorruption) return error;
    throw error;
  }
}

async function storeIn(directory: string, env: OfflineCommandEnv, checkBytes: number): Promise<StoreCopy> {
  const applied = await readClosedStoreLogPosition(env, await openStateDirectory(env.disk, directory, env), checkBytes);
  return { directory, installed: readInstalledSnapshotRecord(env.disk, directory), applied };
}

/** The directory whose journal has the latest write; undefined when all are empty. */
function newestJournal(all: readonly Found[]): Source | undefined {
  const [newest, ...others] = all
    .filter((found): found is Source => isUsable(found.journal))
    .sort(
      ({ journal: a }, { journal: b }) =>
        b.sequence - a.sequence ||
        b.endBytes - a.endBytes ||
        Number(a.loss !== undefined) - Number(b.loss !== undefined) ||
        a.log.firstIndex - b.log.firstIndex,
    );
  if (newest === undefined) {
    const error = errorIn(all.map(({ journal }) => journal));
    if (error !== undefined) throw error;
    return undefined;
  }
  const foreign = others.find(({ journal }) => journal.id !== newest.journal.id);
  if (foreign === undefined) return newest;
  throw new StartRefused(
    `the name directories ${newest.directory} and ${foreign.directory} belong to different namenodes or file systems. ` +
      'Empty the wrong one, or remove it from dfs.namenode.name.dir',
  );
}

/** A store that is ahead of all journals proves that acknowledged entries are missing. */
function checkNothingIsNewer(all: readonly Found[], source: Source | undefined): void {
  const lastIndex = source?.journal.log.lastIndex ?? 0;
  for (const { directory, store } of all) {
    if (!isUsable(store) || store.applied.index <= lastIndex) continue;
    const alternative =
      source === undefined
        ? 'see "The journal of a sole namenode is damaged" in docs/recover/damaged-member.md'
        : `empty ${directory} to continue without these entries`;
    throw new StartRefused(
      `the store in ${directory} holds log entry ${store.applied.index}, but the newest journal of the name ` +
        `directories ends with ${lastIndex}. Restore the directory with the newest journal, or ${alternative}`,
    );
  }
}

async function copyStore(
  { directory: from, installed }: StoreCopy,
  to: string,
  { disk }: OfflineCommandEnv,
): Promise<void> {
  const name = currentStateDirectory(installed);
  await replaceDirectory(join(from, name), [LMDB_FILE], join(to, name));
  if (installed === undefined) removeInstalledSnapshotRecord(disk, to);
  else {
    await promisify(prepareInstalledSnapshotRecord)(disk, to, installed);
    await promisify(commitInstalledSnapshotRecord)(disk, to);
  }
}

function noStore({ directory, journal }: Source): StartRefused {
  return new StartRefused(
    `the journal in ${directory} begins with entry ${journal.log.firstIndex}, and no name directory has a store ` +
      'from which it can be replayed. Restore a backup. Alternatively, if another namenode of the group is healthy, ' +
      'empty all name directories of this node and restart it',
  );
}

/** Rethrows NewerRelease, because data from a newer release is not damaged and must not be replaced. */
function unlessNewer(error: Error): Error {
  if (error instanceof NewerRelease) throw error;
  return error;
}

function isUsable<T>(component: T | Error | undefined): component is T {
  return component !== undefined && !(component instanceof Error);
}

function errorIn(components: readonly unknown[]): Error | undefined {
  return components.find((component) => component instanceof Error);
}

function reasonOf(component: unknown): { reason?: string } {
  return component instanceof Error && !(component instanceof StartRefused) ? { reason: component.message } : {};
}
