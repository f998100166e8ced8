import { join, resolve } from 'node:path';
import { type Config, checkNoNewTemporaryDirectory, namenodeOptions as options } from '@rfs/base/config';
import {
  diskSpace,
  hasErrorCode,
  lockDirectory,
  makeDurableDirectory,
  setPermissions,
  writePrivateFile,
} from '@rfs/base/disk';
import { type Disk, PeriodicTask } from '@rfs/base/env';
import { StartRefused } from '@rfs/base/failure';
import type { Lifecycle } from '@rfs/base/lifecycle';
import type { OfflineCommandEnv } from '../../environment/index.js';
import { SuperuserDiskReserve } from '../disk-reserve.js';
import {
  CUTOVER_MARKER,
  checkNameDirectoryCurrent,
  copyNodeMetadataFiles,
  JOURNAL_DIRECTORY_NAME,
  RESTORING_MARKER,
  STALE_NAME_DIRECTORY_MARKER,
} from './files.js';
import { forEachRedundantDirectory, RedundantDisk, type RedundantNameDirectories } from './redundant-disk.js';
import { restoreNameDirectories } from './restore.js';

/** How often to check that the directories exist, because writes to open files of a removed directory still succeed. */
const PROBE_MS = 5000;

/**
 * The directories of dfs.namenode.name.dir (NNStorage). The node works in the first one. Each additional one is a
 * redundant name directory, which receives every write of the journal, and checkpoints of the store
 * (`docs/contributing/state-machine.md#redundant-name-directories`).
 */
export class NameDirectories implements RedundantNameDirectories {
  readonly first: string;
  redundant: readonly string[];
  /** The redundant name directories that have failed since startup. */
  failed: readonly string[] = [];
  /** The disk for data that all directories must have: the journal, and Raft snapshots from other members. */
  readonly disk: Disk;
  /** The log index that the stores in the redundant name directories had at startup. */
  readonly checkpointIndex: number;
  /** Watches the free space on the disk of the first directory. */
  readonly reserve: SuperuserDiskReserve;
  private readonly config: Config;
  private readonly env: OfflineCommandEnv;
  /** One task for each directory, so that a hung disk blocks one thread and delays no other probe. */
  private readonly probes = new Map<string, PeriodicTask>();

  constructor(
    first: string,
    redundant: readonly string[],
    checkpointIndex: number,
    config: Config,
    env: OfflineCommandEnv,
  ) {
    this.first = first;
    this.redundant = redundant;
    this.checkpointIndex = checkpointIndex;
    this.config = config;
    this.env = env;
    this.reserve = new SuperuserDiskReserve(
      { clock: env.clock, logger: env.log, measure: () => diskSpace(first) },
      config.get(options.reservedDiskBytes),
    );
    this.disk = redundant.length === 0 ? env.disk : new RedundantDisk(env.disk, this);
  }

  /** The first directory, and the redundant name directories that have not failed. */
  get working(): readonly string[] {
    return [this.first, ...this.redundant];
  }

  /** The directory of the journal, for `disk`. */
  get journal(): string {
    return join(this.first, JOURNAL_DIRECTORY_NAME);
  }

  /** Must be called after a change of one of the `NODE_METADATA_FILES` in the first directory. */
  copyFiles(): void {
    forEachRedundantDirectory(this, (directory) => copyNodeMetadataFiles(this.env.disk, this.first, directory));
  }

  /** @inheritdoc RedundantNameDirectories */
  fail(directory: string, error: Error): void {
    if (!this.redundant.includes(directory)) return;
    const { log } = this.env;
    this.redundant = this.redundant.filter((redundantDirectory) => redundantDirectory !== directory);
    this.probes.get(directory)?.stop();
    this.failed = [...this.failed, directory];
    log.error('a name directory has failed; repair it and restart this node to restore it', { directory, error });
    try {
      writePrivateFile(join(directory, STALE_NAME_DIRECTORY_MARKER), '');
    } catch (cause) {
      log.warn('the failed name directory could not be marked as out of date', { directory, error: cause });
    }
    const unmet = unmetRequirement(this.config, this.working);
    if (unmet !== undefined) this.env.fatal(new Error(unmet));
  }

  /** Called when the journal is open and the small files are written. */
  start(): void {
    this.copyFiles();
    if (this.redundant.length === 0) return;
    for (const directory of this.working) this.probes.set(directory, this.probeOf(directory).start());
  }

  /** Checks that a directory has not disappeared. */
  private probeOf(directory: string): PeriodicTask {
    const { clock, disk, fatal } = this.env;
    const journal = join(directory, JOURNAL_DIRECTORY_NAME);
    return new PeriodicTask(clock, PROBE_MS, (run) => disk.syncDirectory(journal, run.defer()), {
      onFailure: (error) => {
        if (hasErrorCode(error, 'EMFILE') || hasErrorCode(error, 'ENFILE')) return;
        if (directory === this.first) fatal(error);
        else this.fail(directory, error);
      },
    });
  }

  close(): void {
    this.reserve.close();
    for (const probe of this.probes.values()) probe.stop();
  }
}

/** The node's name directories, including the edits directories. */
export function nameDirectoriesOf(config: Config): string[] {
  return [...new Set([...pathsOf(config.get(options.nameDirs)), ...pathsOf(config.get(options.editsDirs))])];
}

/**
 * Creates the node's directories, makes them inaccessible to other users, and locks them against other processes.
 * Returns their paths.
 */
export async function lockNameDirectories(
  config: Config,
  env: OfflineCommandEnv,
  lifecycle: Lifecycle,
): Promise<string[]> {
  const paths = nameDirectoriesOf(config);
  checkNoNewTemporaryDirectory(config, options.nameDirs);
  const unmet = unmetRequirement(config, paths);
  if (unmet !== undefined) throw new StartRefused(`${unmet}. Correct it, or ${options.nameDirs.key}`);
  for (const path of paths) {
    makeDurableDirectory(env.disk, path);
    setPermissions(path, config.get(options.nameDirPermissions));
    await lifecycle.open(
      'directory lock',
      () => lockDirectory(join(path, 'in_use.lock')),
      (lock) => lock.release(),
    );
  }
  return paths;
}

/** Locks the node's directories, and restores those that are incomplete. Throws StartRefused or JournalCorruption. */
export async function openNameDirectories(
  config: Config,
  env: OfflineCommandEnv,
  lifecycle: Lifecycle,
): Promise<NameDirectories> {
  const paths = await lockNameDirectories(config, env, lifecycle);
  const [first, ...redundant] = paths;
  if (first === undefined) throw new Error(`${options.nameDirs.key} does not name a directory`);
  const unfinished = paths.find((path) => env.disk.exists(join(path, RESTORING_MARKER)));
  if (unfinished !== undefined)
    throw new StartRefused(`a restore into ${unfinished} has not finished. Run "rfs restore FILE" again`);
  const adopting = paths.find((path) => env.disk.exists(join(path, CUTOVER_MARKER)));
  if (adopting !== undefined)
    throw new StartRefused(
      `the import into ${adopting} has not finished. Run "rfs namenode --adopt" again, or "rfs adopt --abort"`,
    );
  const hasStore = config.get(options.role) !== 'journal' && config.get(options.store) === '';
  const checkpointIndex = redundant.length === 0 ? 0 : await restoreNameDirectories(paths, hasStore, env);
  const refusal = checkNameDirectoryCurrent(env.disk, first);
  if (refusal !== undefined) throw refusal;
  const directories = new NameDirectories(first, redundant, checkpointIndex, config, env);
  lifecycle.add('name directories', () => directories.close());
  await directories.reserve.start();
  return directories;
}

/**
 * `openNameDirectories` for a command that reads the state of a stopped namenode. It refuses directories without a journal before
 * it creates one, because a cutover takes a journal to mean that the cluster has been migrated. Throws StartRefused.
 */
export async function openExistingNameDirectories(
  config: Config,
  env: OfflineCommandEnv,
  lifecycle: Lifecycle,
): Promise<NameDirectories> {
  const paths = nameDirectoriesOf(config);
  // An unfinished import or restore gets its own refusal.
  if (
    !paths.some((path) =>
      [JOURNAL_DIRECTORY_NAME, CUTOVER_MARKER, RESTORING_MARKER].some((name) => env.disk.exists(join(path, name))),
    )
  )
    throw new StartRefused(`no rfs namenode has run in ${paths.join(', ')}. Check ${options.nameDirs.key}`);
  return openNameDirectories(config, env, lifecycle);
}

function pathsOf(directories: readonly { readonly path: string }[] = []): string[] {
  return directories.map(({ path }) => resolve(path));
}

/** The configured requirement that these directories do not meet; undefined if they meet all. */
function unmetRequirement(config: Config, working: readonly string[]): string | undefined {
  const lacking = pathsOf(config.get(options.requiredDirs)).find((path) => !working.includes(path));
  if (lacking !== undefined)
    return `${options.requiredDirs.key} names ${lacking}, which is not a working name directory`;
  const minimum = config.get(options.minimumDirs);
  return working.length < minimum
    ? `${options.minimumDirs.key} is ${minimum}, but the node has ${working.length}`
    : undefined;
}
