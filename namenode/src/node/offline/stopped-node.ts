// Helpers for the offline procedures, which work on the state of a stopped namenode.

import { join } from 'node:path';
import { type Config, namenodeOptions as options } from '@rfs/base/config';
import { removeEntries, writePrivateFile } from '@rfs/base/disk';
import type { Clock } from '@rfs/base/env';
import { StartRefused } from '@rfs/base/failure';
import type { LogIndex, Term } from '@rfs/base/ids';
import { Lifecycle } from '@rfs/base/lifecycle';
import { StoreCorruption } from '@rfs/base/store';
import type { StoredCheckpoint } from '../../consensus/replicator/index.js';
import { readInstalled, stateDirectory } from '../../consensus/state-transfer/index.js';
import type { RemoteEngine } from '../../store/index.js';
import { isInUse, MIGRATING_HEAD, parseHead, readHead } from '../../store/index.js';
import type { OfflineEnv } from '../env.js';
import { JOURNAL, RESTORING, removeDurably } from '../storage/directories/files.js';
import { lockNameDirectories } from '../storage/directories/name-directories.js';
import { readVerified } from '../storage/store-check.js';
import { connectToStore } from './copy-state.js';
import { localSource } from './state-ends.js';

/** The entries of a name directory that a restore replaces. The cluster secret and the logs stay. */
export const STATE_FILES =
  /^(?:journal|store|state-|installed-state|copies|integrity|block-map|remote-store|out-of-date)/;

/** Runs `work`, and then closes what it has opened. Throws StartRefused on a journal node. */
export async function whileStopped<Result>(
  config: Config,
  { clock, log }: OfflineEnv,
  work: (lifecycle: Lifecycle) => Promise<Result>,
): Promise<Result> {
  if (config.get(options.role) === 'journal')
    throw new StartRefused('a journal node has no namespace, so it cannot continue alone. Run this on a namenode');
  const lifecycle = new Lifecycle(clock, log, config.get(options.closeTimeoutMs));
  return work(lifecycle).finally(() => lifecycle.close());
}

/** Opens the remote store; undefined if none is configured. Throws StartRefused if a running group uses the store. */
export async function openRemote(
  config: Config,
  env: OfflineEnv,
  lifecycle: Lifecycle,
): Promise<RemoteEngine | undefined> {
  if (config.get(options.store) === '') return undefined;
  const engine = await connectToStore(config, env, config.get(options.store), lifecycle);
  await checkUnused(engine, env.clock);
  return engine;
}

/**
 * Checks that no running namenode uses the remote store. The name directory's lock shows only that this one namenode
 * has stopped.
 */
async function checkUnused(engine: RemoteEngine, clock: Clock): Promise<void> {
  if (!(await isInUse(engine, clock))) return;
  throw new StartRefused(
    'a running group of namenodes uses the remote store, and a second group would make them stop. Stop all of them first, ' +
      `or give ${options.store.key} the URL of a copy`,
  );
}

/** The cluster whose namespace a store holds; undefined if the store is empty or the namespace is incomplete. */
export async function clusterOfStore(engine: RemoteEngine): Promise<string | undefined> {
  const head = await readHead(engine);
  return head === undefined || head.startsWith(MIGRATING_HEAD) ? undefined : parseHead(head).clusterId;
}

/** Deletes the state that a restore has written and that no start has used, so that this namenode joins a group. */
export function discardRestoredState(config: Config, env: OfflineEnv): Promise<void> {
  return whileStopped(config, env, async (lifecycle) => {
    const directories = await lockNameDirectories(config, env, lifecycle);
    await emptyDirectories(directories);
    for (const directory of directories) removeDurably(env.disk, directory, RESTORING);
  });
}

/** The namenode does not start until the caller has removed the marker RESTORING. */
export async function emptyDirectories(directories: readonly string[]): Promise<void> {
  for (const directory of directories) writePrivateFile(join(directory, RESTORING), '');
  for (const directory of directories) await removeEntries(directory, STATE_FILES);
}

/** The verified store of a name directory whose journal was removed; undefined in any other case. Throws StartRefused. */
export async function storeWithoutJournal(env: OfflineEnv, directory: string): Promise<StoredCheckpoint | undefined> {
  const path = join(directory, stateDirectory(readInstalled(env.disk, directory)));
  if (env.disk.list(join(directory, JOURNAL)).length > 0 || !env.disk.exists(path)) return undefined;
  const { clusterId, index, term } = await readVerified(env, path, (store) => localSource(store).position).catch(
    (error) => {
      throw error instanceof StoreCorruption ? new StartRefused(`${path}: ${error.message}`) : error;
    },
  );
  return index === 0 ? undefined : { clusterId, index: index as LogIndex, term: term as Term, lastMemberId: 0 };
}
