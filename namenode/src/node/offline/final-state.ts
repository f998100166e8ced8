import { join } from 'node:path';
import type { Config } from '@rfs/base/config';
import { StartRefused } from '@rfs/base/failure';
import type { LogIndex } from '@rfs/base/ids';
import type { Lifecycle } from '@rfs/base/lifecycle';
import type { Store } from '@rfs/base/store';
import type { Journal } from '../../consensus/journal/index.js';
import { isSoleVoterIn } from '../../consensus/replicator/index.js';
import { stateDirectory } from '../../consensus/state-transfer/index.js';
import { IGNORED_EVENTS, openStored, StateMachine, type StoredNamespace } from '../../namespace/index.js';
import { computeDigest, digestMismatch, openLmdbStore, removeLmdbStore } from '../../store/index.js';
import type { OfflineEnv } from '../env.js';
import type { NameDirectories } from '../storage/directories/name-directories.js';
import { settled } from '../storage/storage.js';
import { copyState, openSource, withJournal } from './copy-state.js';
import { localTarget, type Source } from './state-ends.js';

/** The name of the temporary copy in the first name directory. It exists while `lifecycle` is open. */
const COPY = 'final-state';
const BATCH_BYTES = 1 << 20;

/**
 * Opens the namespace of a stopped namenode with all journal entries applied; after a crash, the journal is ahead of
 * the store. The entries are applied to a copy of the store, because the group may still discard the last ones. A
 * remote store is copied too. Throws StartRefused.
 */
export async function openFinalState(
  config: Config,
  env: OfflineEnv,
  directories: NameDirectories,
  lifecycle: Lifecycle,
): Promise<{ readonly namespace: StoredNamespace; readonly isSoleVoter: boolean }> {
  const { source, local } = await openSource(config, env, directories, lifecycle);
  return withJournal(env, directories.journal, async (journal) => {
    let store = local;
    if (store === undefined || journal.lastIndex > source.position.index) {
      store = await openCopy(source, env, directories.first, lifecycle);
      await replay(journal, store);
    } else if (computeDigest(store) !== source.digest) throw new StartRefused(digestMismatch().message);
    const namespace = openStored(store);
    if (namespace === undefined)
      throw new StartRefused(`${directories.first} does not contain an rfs file system. Check the configuration`);
    return { namespace, isSoleVoter: isSoleVoterIn(journal) };
  });
}

/** Copies a state into a local store in a name directory. `lifecycle` removes the copy. */
export async function openCopy(
  source: Source,
  { disk }: OfflineEnv,
  nameDirectory: string,
  lifecycle: Lifecycle,
): Promise<Store> {
  const directory = join(nameDirectory, COPY);
  removeLmdbStore(directory);
  lifecycle.add('files of the copy', () => removeLmdbStore(directory));
  disk.makeDirectory(directory);
  await copyState(source, await localTarget(disk, directory), () => undefined);
  return lifecycle.open(
    'copy of the store',
    () => openLmdbStore(join(directory, stateDirectory(undefined))),
    (opened) => settled((done) => opened.close(done)),
  );
}

async function replay(journal: Journal, store: Store): Promise<void> {
  const machine = new StateMachine(store, IGNORED_EVENTS);
  while (machine.appliedIndex < journal.lastIndex) {
    const from = (machine.appliedIndex + 1) as LogIndex;
    machine.applyBatch(journal.read(from, (journal.lastIndex + 1) as LogIndex, BATCH_BYTES), []);
    await settled((done) => store.whenDurable(done));
  }
}
