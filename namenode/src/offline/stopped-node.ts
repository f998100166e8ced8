// Helpers for the offline procedures, which work on the state of a stopped namenode.

import { join } from 'node:path';
import { type Config, namenodeOptions as options } from '@rfs/base/config';
import { removeMatchingFiles, writePrivateFile } from '@rfs/base/disk';
import type { Clock } from '@rfs/base/env';
import { StartRefused } from '@rfs/base/failure';
import type { LogIndex, Term } from '@rfs/base/ids';
import { Lifecycle } from '@rfs/base/lifecycle';
import { StoreCorruption } from '@rfs/base/store';
import type { StoredCheckpoint } from '../consensus/replicator/index.js';
import { currentStateDirectory, readInstalledSnapshotRecord } from '../consensus/state-transfer/index.js';
import type { OfflineCommandEnv } from '../environment/index.js';
import {
  JOURNAL_DIRECTORY_NAME,
  lockNameDirectories,
  RESTORING_MARKER,
  removeDurably,
  withVerifiedStore,
} from '../storage/index.js';
import type { RemoteStoreEngine } from '../store/index.js';
import {
  isRemoteStoreInUse,
  MIGRATING_HEAD_ROW_PREFIX,
  parseCheckpointHead,
  readCheckpointHead,
} from '../store/index.js';
import { localStoreCopySource } from './copy-sources-and-targets.js';
import { connectToStore } from './copy-state.js';

/** The entries of a name directory that a restore replaces. The cluster secret and the logs stay. */
export const FILES_REPLACED_BY_RESTORE =
  /^(?:journal|store|state-|installed-state|checkpoint[-.]|copies|integrity|block-map|remote-store|out-of-date)/;

/** Runs `work`, and then closes what it has opened. Throws StartRefused on a journal node. */
export async function withStoppedNamenode<Result>(
  config: Config,
  { clock, log }: OfflineCommandEnv,
  work: (lifecycle: Lifecycle) => Promise<Result>,
): Promise<Result> {
  if (config.get(options.role) === 'journal')
    throw new StartRefused('a journal node has no namespace, so it cannot continue alone. Run this on a namenode');
  const lifecycle = new Lifecycle(clock, log, config.get(options.closeTimeoutMs));
  return work(lifecycle).finally(() => lifecycle.close());
}

/** Opens the remote store; undefined if none is configured. Throws StartRefused if a running group uses the store. */
export async function openRemoteStoreEngine(
  config: Config,
  env: OfflineCommandEnv,
  lifecycle: Lifecycle,
): Promise<RemoteStoreEngine | undefined> {
  if (config.get(options.store) === '') return undefined;
  const engine = await connectToStore(config, env, config.get(options.store), lifecycle);
  await checkUnused(engine, env.clock);
  return engine;
}

/**
 * Checks that no running namenode uses the remote store. The name directory's lock shows only that this one namenode
 * has stopped.
 */
async function checkUnused(engine: RemoteStoreEngine, clock: Clock): Promise<void> {
  if (!(await isRemoteStoreInUse(engine, clock))) return;
  throw new StartRefused(
    'a running group of namenodes uses the remote store, and a second group would make them stop. Stop all of them first, ' +
      `or give ${options.store.key} the URL of a copy`,
  );
}

/** The cluster whose namespace a store holds; undefined if the store is empty or the namespace is incomplete. */
export async function readStoreClusterId(engine: RemoteStoreEngine): Promise<string | undefined> {
  const head = await readCheckpointHead(engine);
  return head === undefined || head.startsWith(MIGRATING_HEAD_ROW_PREFIX)
    ? undefined
    : parseCheckpointHead(head).clusterId;
}

/** Deletes the state that a restore has written and that no start has used, so that this namenode joins a group. */
export function discardRestoredState(config: Config, env: OfflineCommandEnv): Promise<void> {
  return withStoppedNamenode(config, env, async (lifecycle) => {
    const directories = await lockNameDirectories(config, env, lifecycle);
    await clearNameDirectories(directories);
    for (const directory of directories) removeDurably(env.disk, directory, RESTORING_MARKER);
  });
}

/** The namenode does not start until the caller has removed the marker RESTORING. */
export async function clearNameDirectories(directories: readonly string[]): Promise<void> {
  for (const directory of directories) writePrivateFile(join(directory, RESTORING_MARKER), '');
  for (const directory of directories) await removeMatchingFiles(directory, FILES_REPLACED_BY_RESTORE);
}

/** The verified store of a name directory whose journal was removed; undefined in any other case. Throws StartRefused. */
export async function storeWithoutJournal(
  env: OfflineCommandEnv,
  directory: string,
): Promise<StoredCheckpoint | undefined> {
  const path = join(directory, currentStateDirectory(readInstalledSnapshotRecord(env.disk, directory)));
  if (env.disk.list(join(directory, JOURNAL_DIRECTORY_NAME)).length > 0 || !env.disk.exists(path)) return undefined;
  const { clusterId, index, term } = await withVerifiedStore(
    env,
    path,
    (store) => localStoreCopySource(store).position,
  ).catch((error) => {
    throw error instanceof StoreCorruption ? new StartRefused(`${path}: ${error.message}`) : error;
  });
  return index === 0 ? undefined : { clusterId, index: index as LogIndex, term: term as Term, lastMemberId: 0 };
}
