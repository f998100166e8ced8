import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Config } from '@rfs/base/config';
import { StartRefused } from '@rfs/base/failure';
import type { LogIndex } from '@rfs/base/ids';
import type { Lifecycle } from '@rfs/base/lifecycle';
import type { Store } from '@rfs/base/store';
import type { Journal } from '../consensus/journal/index.js';
import type { LogEntry } from '../consensus/raft/index.js';
import { isSoleVoterIn } from '../consensus/replicator/index.js';
import { currentStateDirectory } from '../consensus/state-transfer/index.js';
import type { OfflineCommandEnv } from '../environment/index.js';
import {
  NOOP_BLOCK_LISTENER,
  openReadOnlyNamespace,
  type ReadOnlyNamespace,
  StateMachine,
} from '../namespace/index.js';
import type { NameDirectories } from '../storage/index.js';
import { computeStoreDigest, openLmdbStore, removeLmdbStore, storeDigestMismatchError } from '../store/index.js';
import { localStoreCopyTarget, type StoreCopySource } from './copy-sources-and-targets.js';
import { copyAndVerifyStore, openSourceStore, withJournal } from './copy-state.js';

/** The name of the temporary copy in the first name directory. It exists while `lifecycle` is open. */
const COPY = 'final-state';
const BATCH_BYTES = 1 << 20;

type BeforeEntry = (entry: LogEntry) => Promise<void>;

/**
 * Opens the namespace of a stopped namenode with all journal entries applied; after a crash, the journal is ahead of
 * the store. The entries are applied to a copy of the store, because the group may still discard the last ones. A
 * remote store is copied too. Throws StartRefused.
 * @param beforeEntry with it, the entries are applied one at a time
 */
export async function openFullyReplayedNamespace(
  config: Config,
  env: OfflineCommandEnv,
  directories: NameDirectories,
  lifecycle: Lifecycle,
  beforeEntry?: BeforeEntry,
): Promise<{ readonly namespace: ReadOnlyNamespace; readonly isSoleVoter: boolean }> {
  const { source, local } = await openSourceStore(config, env, directories, lifecycle);
  return withJournal(env, directories.journal, async (journal) => {
    let store = local;
    if (store === undefined || journal.lastIndex > source.position.index) {
      store = await openLocalStoreCopy(source, env, directories.first, lifecycle);
      await replay(journal, store, beforeEntry);
    } else if (computeStoreDigest(store) !== source.digest) throw new StartRefused(storeDigestMismatchError().message);
    const namespace = openReadOnlyNamespace(store);
    if (namespace === undefined)
      throw new StartRefused(`${directories.first} does not contain an rfs file system. Check the configuration`);
    return { namespace, isSoleVoter: isSoleVoterIn(journal) };
  });
}

/** Copies a state into a local store in a name directory. `lifecycle` removes the copy. */
export async function openLocalStoreCopy(
  source: StoreCopySource,
  { disk }: OfflineCommandEnv,
  nameDirectory: string,
  lifecycle: Lifecycle,
): Promise<Store> {
  const directory = join(nameDirectory, COPY);
  removeLocalStoreCopy(nameDirectory);
  lifecycle.add('files of the copy', () => removeLocalStoreCopy(nameDirectory));
  disk.makeDirectory(directory);
  await copyAndVerifyStore(source, await localStoreCopyTarget(disk, directory), () => undefined);
  return lifecycle.open(
    'copy of the store',
    () => openLmdbStore(join(directory, currentStateDirectory(undefined))),
    (opened) => promisify(opened.close.bind(opened))(),
  );
}

/** Removes the copy of `openLocalStoreCopy`, if it exists. */
export function removeLocalStoreCopy(nameDirectory: string): void {
  removeLmdbStore(join(nameDirectory, COPY));
}

/** Reads the entries from `from` to the end. Throws JournalCorruption. */
export function* journalBatches(journal: Journal, from: number): Generator<LogEntry[]> {
  for (let next = from; next <= journal.lastIndex;) {
    const entries = journal.read(next as LogIndex, (journal.lastIndex + 1) as LogIndex, BATCH_BYTES);
    next += entries.length;
    yield entries;
  }
}

async function replay(journal: Journal, store: Store, beforeEntry: BeforeEntry | undefined): Promise<void> {
  const machine = new StateMachine(store, NOOP_BLOCK_LISTENER);
  for (const entries of journalBatches(journal, machine.appliedIndex + 1)) {
    for (let at = 0; at < entries.length; at = machine.appliedIndex + 1 - entries[0]!.index) {
      await beforeEntry?.(entries[at]!);
      machine.applyBatch(entries.slice(at, beforeEntry && at + 1), []);
      if (store.backlogBytes >= BATCH_BYTES) await promisify(store.whenDurable.bind(store))();
    }
  }
  await promisify(store.whenDurable.bind(store))();
}
