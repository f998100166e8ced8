import { join } from 'node:path';
import { type Config, namenodeOptions as options } from '@rfs/base/config';
import { removeEntries, writePrivateFile } from '@rfs/base/disk';
import { StartRefused } from '@rfs/base/failure';
import type { LogIndex, Term } from '@rfs/base/ids';
import { ROOT_GROUP } from '@rfs/base/ids';
import { Lifecycle } from '@rfs/base/lifecycle';
import { type BackupSummary, visitRows } from '../../admin/index.js';
import type { BackedUpState } from '../../generated/backup.js';
import { groupIdOf, restoredValue } from '../../namespace/index.js';
import { openEngine, parseHead, type RemoteEngine, readHead } from '../../store/index.js';
import type { OfflineEnv } from '../env.js';
import { becomeSoleMember, type NewLog, type SoleMember } from '../forced-cluster.js';
import { markSecure } from '../secret.js';
import { RESTORING, removeDurably } from '../storage/directories/files.js';
import { lockNameDirectories, openNameDirectories } from '../storage/directories/name-directories.js';
import { localTarget, remoteTarget, type Target } from '../storage/migration/ends.js';
import { engineSettings } from '../storage/remote-state.js';
import { markRemote, openStateDirectory } from '../storage/state-directory.js';
import { checkRoom, readBackup } from './file.js';
import { checkDirectory, checkNobodyLeads, checkStore, checkUnused, nameserviceIn, STATE_FILES } from './refusals.js';

/** What a restore has prepared. */
export interface Restored extends SoleMember {
  /** Undefined for a restore in place. */
  readonly from?: { readonly backup: BackupSummary; readonly state: BackedUpState };
}

/**
 * Prepares the stopped namenode of this configuration from a backup, as the only member of its group. The whole file is
 * checked before anything is written. After any later failure the namenode does not start, and this can be run again. Throws
 * StartRefused, NewerRelease, or the error of a store.
 * @param overwrites a namespace of the same cluster in the name directories or the remote store is deleted
 */
export async function restoreBackup(
  config: Config,
  env: OfflineEnv,
  file: string,
  overwrites: boolean,
): Promise<Restored> {
  const { disk } = env;
  const backup = await readBackup(file);
  const number = nameserviceIn(backup, config, file);
  const state = backup.nameservices[number] as BackedUpState;
  const clusterId = groupIdOf(backup.clusterId, number === ROOT_GROUP ? undefined : state.name);
  const position = { clusterId, index: state.index as LogIndex, term: state.term as Term };
  return whileStopped(config, env, async (lifecycle) => {
    const directories = await lockNameDirectories(config, env, lifecycle);
    const first = directories[0] as string;
    await checkNobodyLeads(config, env, first);
    for (const directory of directories) checkDirectory(disk, directory, { clusterId, file, overwrites });
    const engine = await openRemote(config, env, lifecycle);
    if (engine !== undefined) await checkStore(engine, { clusterId, file, overwrites });

    await emptyDirectories(directories);
    await checkRoom(first);
    const target = await (engine === undefined ? localTarget(disk, first) : remoteTarget(engine, true));
    await copyRows(file, backup, number, target);
    await target.finish({ ...position, checksum: 0 });
    if (engine !== undefined) markRemote(first);
    if (backup.isSecure) markSecure(first);
    // The next start fills the other name directories.
    const checkpoint = { ...position, lastMemberId: state.lastMemberId };
    const restored = await goOnAlone(config, env, { disk, directory: first, checkpoint }, backup.timeMs);
    for (const directory of directories) removeDurably(disk, directory, RESTORING);
    return { ...restored, from: { backup, state } };
  });
}

/**
 * Makes the stopped namenode of this configuration the only member of its group, with the namespace that it has: after the
 * other members are lost for good, or a remote store has lost its newest changes. Throws StartRefused or JournalCorruption.
 */
export function restoreInPlace(config: Config, env: OfflineEnv): Promise<Restored> {
  return whileStopped(config, env, async (lifecycle) => {
    const { first, disk } = await openNameDirectories(config, env, lifecycle);
    await checkNobodyLeads(config, env, first);
    const engine = await openRemote(config, env, lifecycle);
    // First finish the installation of another member's state if a crash interrupted it: the journal may start after that state.
    if (engine === undefined) await openStateDirectory(env.disk, first, env);
    const head = engine && (await readHead(engine));
    if (head === undefined) return goOnAlone(config, env, { disk, directory: first, checkpoint: undefined });
    const { clusterId, index, term } = parseHead(head);
    const checkpoint = { clusterId, index: index as LogIndex, term: term as Term, lastMemberId: 0 };
    return goOnAlone(config, env, { disk, directory: first, checkpoint });
  });
}

/** Copies the rows of one nameservice from a file that was checked before. Throws StartRefused if it has changed since. */
export async function copyRows(file: string, backup: BackupSummary, number: number, target: Target): Promise<void> {
  const again = await readBackup(file, async ({ nameservice, rows }) => {
    if (nameservice !== number) return;
    await target.write((put) => visitRows(rows, (key, value) => put(key, restoredValue(key, value))));
  });
  if (again.timeMs !== backup.timeMs) throw new StartRefused(`${file} was replaced while it was read. Run this again`);
}

async function whileStopped<Result>(
  config: Config,
  { clock, log }: OfflineEnv,
  work: (lifecycle: Lifecycle) => Promise<Result>,
): Promise<Result> {
  if (config.get(options.role) === 'journal')
    throw new StartRefused('a journal node has no namespace, so it cannot continue alone. Run this on a namenode');
  const lifecycle = new Lifecycle(clock, log, config.get(options.closeTimeoutMs));
  return work(lifecycle).finally(() => lifecycle.close());
}

/** Undefined without a remote store. Throws StartRefused for one that a running group uses. */
export async function openRemote(
  config: Config,
  env: OfflineEnv,
  lifecycle: Lifecycle,
): Promise<RemoteEngine | undefined> {
  if (config.get(options.store) === '') return undefined;
  const engine = await lifecycle.open(
    'connection to the store',
    () => openEngine(engineSettings(config), env.log),
    (opened) => opened.close(),
  );
  await checkUnused(engine, env.clock);
  return engine;
}

/**
 * The new log begins by turning safe mode on. So no replica is deleted before an operator has seen what is lost.
 * @param backupMs undefined for a restore in place
 */
function goOnAlone(
  config: Config,
  env: OfflineEnv,
  log: Omit<NewLog, 'safeMode'>,
  backupMs?: number,
): Promise<Restored> {
  return becomeSoleMember(config, env, { ...log, safeMode: { on: true, restore: { backupMs } } });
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
async function emptyDirectories(directories: readonly string[]): Promise<void> {
  for (const directory of directories) writePrivateFile(join(directory, RESTORING), '');
  for (const directory of directories) await removeEntries(directory, STATE_FILES);
}
