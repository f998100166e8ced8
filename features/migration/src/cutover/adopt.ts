import { join } from 'node:path';
import { type Config, namenodeOptions as options } from '@rfs/base/config';
import { removeEntries, writePrivateFile } from '@rfs/base/disk';
import { StartRefused } from '@rfs/base/failure';
import type { LogIndex, Term } from '@rfs/base/ids';
import { Lifecycle } from '@rfs/base/lifecycle';
import { ownNameservice } from '@rfs/client/namenodes';
import { stateDirectory } from '@rfs/namenode/consensus/state-transfer';
import { appliedIn, startTrial } from '@rfs/namenode/namespace';
import type { OfflineEnv } from '@rfs/namenode/node';
import {
  ADOPTING,
  becomeSoleMember,
  checkNotExported,
  clusterOfStore,
  copyState,
  JOURNAL,
  localSource,
  lockNameDirectories,
  markRemote,
  nameDirectoriesOf,
  nodeConfigOf,
  openRemote,
  type Position,
  remoteTarget,
  removeDurably,
  rpcAddress,
  STATE_FILES,
  type Target,
} from '@rfs/namenode/node';
import { logIn } from '@rfs/protocol/rpc';
import {
  type ApacheEnv,
  type ApacheStorage,
  checkApacheStopped,
  checkMigratable,
  editsAfter,
  fenceApache,
  isFenced,
  openApacheStorage,
  readVersion,
} from '../apache/storage/index.js';
import { checkNoRollingUpgrade, type Progress, Slices } from '../import/index.js';
import { type CaughtUp, PreparedStore, removeDryRun } from './prepared-store.js';

export type Env = OfflineEnv & ApacheEnv;
type Report = (progress: Progress) => void;

/** `rfs adopt --prepare`: imports what Apache has so far, while it runs. Throws StartRefused. */
export function prepareAdoption(config: Config, system: OfflineEnv, report: Report): Promise<CaughtUp> {
  return loggedIn(config, system, async (env, lifecycle) => {
    checkIsImporter(config);
    const storage = await openApacheStorage(config);
    await checkNotMigrated(storage, env);
    await checkMigratable(storage);
    const prepared = await PreparedStore.open(storage, env, lifecycle, { report });
    const caughtUp = await prepared.catchUp();
    await prepared.use(checkNoRollingUpgrade);
    return caughtUp;
  });
}

/**
 * `rfs namenode --adopt`, the cutover: takes the filesystem over from Apache's stopped namenodes. Afterwards this namenode starts
 * as the only member of its group. It does nothing if that has happened before, or if this namenode is one that joins. After any
 * failure it can be run again, or aborted. Throws StartRefused.
 */
export function adopt(config: Config, system: OfflineEnv, report: Report): Promise<void> {
  return loggedIn(config, system, async (env, lifecycle) => {
    const { disk, log } = env;
    const interrupted = interruptedDirectories(config, env);
    const isResumed = interrupted.length > 0;
    if (!isResumed && (otherImporter(config) !== undefined || (await hasMovedIn(config, env)))) return;
    if (isResumed && hasEnded(config, env)) {
      await lockNameDirectories(config, env, lifecycle);
      return clearLeftovers(interrupted, env);
    }
    if (isResumed) checkStillImporter(config);
    await checkApacheStopped(config, rpcAddress(config), env);
    const storage = await openApacheStorage(config);
    const directories = await lockNameDirectories(config, env, lifecycle);
    if (!isResumed) await checkNobodyHasAdopted(storage, env);
    await checkMigratable(storage);
    await removeDryRun(storage);
    const target = await openRemoteTarget(storage, env, lifecycle, isResumed);
    const prepared = await PreparedStore.open(storage, env, lifecycle, { report });
    const { image } = await prepared.catchUp();
    const { txid } = await prepared.replay('final');
    await prepared.use(checkNoRollingUpgrade);

    // rfs does not start while this marker exists.
    for (const directory of directories) writePrivateFile(join(directory, ADOPTING), '');
    for (const directory of directories) await removeEntries(directory, STATE_FILES);
    const [directory] = directories as [string];
    const { clusterId, index, term } = await install(prepared, storage, directory, target, env);
    const checkpoint = { clusterId, index: index as LogIndex, term: term as Term, lastMemberId: 0 };
    const { secret } = await becomeSoleMember(config, env, { disk, directory, checkpoint, safeMode: { on: false } });

    // Before this fence, Apache can be restarted without an abort.
    await fenceApache(storage, env);
    await checkNoEditsAfter(txid, storage, env);
    // The first of these removals ends the cutover.
    for (const each of directories) removeDurably(disk, each, ADOPTING);
    log.info("adopted Apache's file system; the trial runs until rfs adopt --finalize", {
      image,
      txid,
      secret: secret.path,
    });
  });
}

/** No lock keeps a namenode on another machine from starting before the fence, and from writing to the shared edits. */
async function checkNoEditsAfter(txid: number, storage: ApacheStorage, env: Env): Promise<void> {
  if (storage.journal === undefined && storage.sharedDirectory === undefined) return;
  for await (const op of editsAfter(storage, txid, 'final', env)) {
    throw new StartRefused(
      `an Apache namenode wrote transaction ${op.txid} during the cutover. Stop it, and run this command again`,
    );
  }
}

/** Throws StartRefused on any namenode but the one that imports. */
export function checkIsImporter(config: Config): void {
  const importer = otherImporter(config);
  if (importer !== undefined)
    throw new StartRefused(`only the first namenode of ${options.namenodeIds.key} imports. Run this on ${importer}`);
}

/** Throws StartRefused if a cutover has begun, or if the state of an earlier migration is still there. */
export async function checkNotMigrated(storage: ApacheStorage, env: Env): Promise<void> {
  const { config, imageDirectories } = storage;
  for (const directory of imageDirectories) checkNotExported(env.disk, directory);
  if (hasUnfinishedCutover(config, env))
    throw new StartRefused('a cutover has not finished. Run "rfs namenode --adopt" again, or "rfs adopt --abort"');
  if ((await hasMovedIn(config, env)) || (await isFenced(storage, env)))
    throw new StartRefused('this cluster has already been migrated to rfs. See "rfs adopt"');
}

export function hasUnfinishedCutover(config: Config, env: OfflineEnv): boolean {
  return interruptedDirectories(config, env).length > 0 && !hasEnded(config, env);
}

function interruptedDirectories(config: Config, { disk }: OfflineEnv): string[] {
  return nameDirectoriesOf(config).filter((path) => disk.exists(join(path, ADOPTING)));
}

/**
 * The importing namenode, if it is another one. The choice is deterministic, so two namenodes cannot create two Raft
 * groups.
 */
function otherImporter(config: Config): string | undefined {
  const { additional } = nodeConfigOf(config);
  if (config.get(options.role) === 'journal' || config.get(options.isSpare) || additional !== undefined)
    throw new StartRefused("only a namenode of the root group can adopt Apache's file system");
  const [first] = config.suffixed(options.namenodeIds, ownNameservice(config) ?? '') ?? [];
  return first === config.get(options.namenodeId) ? undefined : first;
}

/** Another namenode may have imported since the cutover of this one was interrupted. */
export function checkStillImporter(config: Config): void {
  const importer = otherImporter(config);
  if (importer === undefined) return;
  throw new StartRefused(
    `the cutover of this namenode was interrupted, and ${importer} is now the first of ` +
      `${options.namenodeIds.key}. If ${importer} has completed the cutover, remove all but "current" from the ` +
      'name directories here, and this one joins. Otherwise restore the order',
  );
}

/**
 * True if the cluster was already migrated. A fence also counts, because an operator may have wiped this member's
 * journal, and Apache's image is stale then.
 */
export async function hasMovedIn(config: Config, { disk }: OfflineEnv): Promise<boolean> {
  for (const directory of nameDirectoriesOf(config))
    if (disk.exists(join(directory, JOURNAL)) || (await readVersion(directory))?.isFenced) return true;
  return false;
}

/**
 * True if the cutover has finished, so that the namenode may have served clients. A directory that was offline at the
 * time can still have the marker of an unfinished cutover.
 */
function hasEnded(config: Config, { disk }: OfflineEnv): boolean {
  const has = (directory: string, name: string): boolean => disk.exists(join(directory, name));
  return nameDirectoriesOf(config).some((directory) => has(directory, JOURNAL) && !has(directory, ADOPTING));
}

/** The next start fills these directories from the others. */
async function clearLeftovers(directories: readonly string[], { disk }: OfflineEnv): Promise<void> {
  for (const directory of directories) {
    await removeEntries(directory, STATE_FILES);
    disk.syncDirectorySync(directory);
    removeDurably(disk, directory, ADOPTING);
  }
}

async function checkNobodyHasAdopted(storage: ApacheStorage, env: Env): Promise<void> {
  if (!(await isFenced(storage, env))) return;
  throw new StartRefused(
    "another namenode has adopted this file system, so Apache's image and edits are stale. Start this one without --adopt, and " +
      'it joins the others',
  );
}

/**
 * Opens the remote store as the import target; undefined if none is configured. Before Apache is fenced, it refuses a
 * store with any data other than the remains of an interrupted cutover.
 */
export async function openRemoteTarget(
  { config, version }: ApacheStorage,
  env: Env,
  lifecycle: Lifecycle,
  isResumed: boolean,
): Promise<Target | undefined> {
  const engine = await openRemote(config, env, lifecycle);
  if (engine === undefined) return undefined;
  return remoteTarget(engine, isResumed && (await clusterOfStore(engine)) === version.clusterId);
}

/** Starts the trial period, and installs the prepared store as the namenode's store. */
async function install(
  prepared: PreparedStore,
  { version }: ApacheStorage,
  directory: string,
  remote: Target | undefined,
  env: Env,
): Promise<Position> {
  const position = await prepared.use(async (store) => {
    const { loader } = new Slices(store);
    loader.transaction(() => {
      startTrial(loader.view.writer, env.clock.nowMs(), appliedIn(store).index, version.layoutVersion);
      loader.startEvents();
    });
    const source = localSource(store);
    if (remote !== undefined) await copyState(source, remote, () => undefined);
    return source.position;
  });
  if (remote === undefined) env.disk.rename(prepared.path, join(directory, stateDirectory(undefined)));
  else markRemote(directory);
  prepared.discard();
  env.disk.syncDirectorySync(directory);
  return position;
}

/** Apache's daemons admit only the namenode's principal. */
export async function loggedIn<T>(
  config: Config,
  system: OfflineEnv,
  work: (env: Env, lifecycle: Lifecycle) => Promise<T>,
): Promise<T> {
  const lifecycle = new Lifecycle(system.clock, system.log, config.get(options.closeTimeoutMs));
  try {
    return await work(
      { ...system, ...logIn(config, 'namenode', rpcAddress(config).host, system, lifecycle) },
      lifecycle,
    );
  } finally {
    await lifecycle.close();
  }
}
