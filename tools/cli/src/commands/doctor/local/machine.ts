import { open, readFile, rm, stat } from 'node:fs/promises';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import { pushAll } from '@rfs/base/collections';
import { type Config, datanodeOptions, namenodeOptions, temporaryDefaultDirectories } from '@rfs/base/config';
import { diskSpace, socketPathProblem } from '@rfs/base/disk';
import type { Clock } from '@rfs/base/env';
import { adviceFinding, type DoctorFinding, errorFinding, okFinding } from '../../../contract/index.js';

/** A datanode with many readers and writers needs a descriptor for each connection and two for each block. */
const ENOUGH_FILES = 65_536;
const NEARLY_FULL = 0.9;
const SYNCS = 20;
const SYNC_BYTES = 4096;
/** A change is acknowledged after a sync, so clients wait at least this long for each. */
const SLOW_SYNC_MS = 20;

const MORE_FOR_NAMES = 'Delete old logs and other files on this disk, but nothing in this directory.';
const MORE_FOR_BLOCKS =
  'Run rfs balancer to move blocks to other datanodes, or add a disk. Delete nothing in this directory.';

/** The settings of directories that this command reads. */
export const DAEMON_DIRECTORY_SETTINGS = {
  tmpDir: namenodeOptions.tmpDir,
  nameDirs: namenodeOptions.nameDirs,
  dataDirs: datanodeOptions.dataDirs,
  domainSocketPath: datanodeOptions.domainSocketPath,
  shortCircuitReads: datanodeOptions.shortCircuitReads,
  domainSocketTraffic: datanodeOptions.domainSocketTraffic,
  editsDirs: namenodeOptions.editsDirs,
};

/** Checks the limit of open files, and the disks of the daemons' directories that exist on this machine. */
export async function checkMachine(config: Config, clock: Clock): Promise<readonly DoctorFinding[]> {
  const limits = await readFile('/proc/self/limits', 'utf8').catch(() => '');
  const found = [...checkOpenFileLimit(limits)];
  for (const option of [DAEMON_DIRECTORY_SETTINGS.nameDirs, DAEMON_DIRECTORY_SETTINGS.dataDirs])
    pushAll(found, await temporary(config, option));
  const count = found.length;
  for (const path of nameDirectories(config))
    pushAll(found, [...(await directory(path, MORE_FOR_NAMES)), ...(await syncs(path, clock))]);
  for (const { path } of config.get(DAEMON_DIRECTORY_SETTINGS.dataDirs))
    pushAll(found, await directory(path, MORE_FOR_BLOCKS));
  if (found.length === count) {
    found.push(okFinding(`No daemon directory is configured on ${hostname()}, so no disk was checked.`));
  }
  return [...found, ...(await shortCircuit(config))];
}

/** The name directories of all namenodes. Each may have its own, as `key.<nameservice>.<node>`. */
function nameDirectories(config: Config): Set<string> {
  const { nameservices, namenodeIds } = namenodeOptions;
  const scopes = (config.suffixed(nameservices) ?? []).flatMap((name) => [
    [name],
    ...(config.suffixed(namenodeIds, name) ?? []).map((id) => [name, id]),
  ]);
  const directories = [DAEMON_DIRECTORY_SETTINGS.nameDirs, DAEMON_DIRECTORY_SETTINGS.editsDirs].flatMap((option) => [
    ...(config.get(option) ?? []),
    ...scopes.flatMap((scope) => config.suffixed(option, ...scope) ?? []),
  ]);
  return new Set(directories.map(({ path }) => path));
}

/** Checks the settings for short-circuit reads, and the place of the socket if this machine has it. */
async function shortCircuit(config: Config): Promise<readonly DoctorFinding[]> {
  const { key } = DAEMON_DIRECTORY_SETTINGS.domainSocketPath;
  const path = config.get(DAEMON_DIRECTORY_SETTINGS.domainSocketPath);
  const isOn = config.get(DAEMON_DIRECTORY_SETTINGS.shortCircuitReads);
  if (path === '') {
    if (!isOn) return [];
    const text = `dfs.client.read.shortcircuit is true, but ${key} is not set. Hadoop's clients fail to start with this configuration.`;
    return [
      errorFinding(text, `Set ${key} to the same value for datanodes and clients, such as /var/lib/rfs/dn_socket.`),
    ];
  }
  if (!isOn && !config.get(DAEMON_DIRECTORY_SETTINGS.domainSocketTraffic)) {
    return [
      adviceFinding(
        `${key} has no effect.`,
        `Set ${DAEMON_DIRECTORY_SETTINGS.shortCircuitReads.key} to true for datanodes and clients.`,
      ),
    ];
  }
  if (!(await exists(dirname(path)))) {
    const text = `The directory of ${key} does not exist, so short-circuit reads are unavailable on this machine.`;
    return [
      adviceFinding(
        text,
        `If a datanode will run on this machine, create ${dirname(path)}, owned by the datanode's user, with mode 755.`,
      ),
    ];
  }
  const problem = await socketPathProblem(path, undefined);
  if (problem === undefined) return [okFinding(`${path} is a secure path for the short-circuit read socket.`)];
  return [errorFinding(`A datanode refuses to start with ${key} ${path}.`, `The cause: ${problem}.`)];
}

/** @param limits the text of /proc/self/limits; empty where there is no such file */
export function checkOpenFileLimit(limits: string): readonly DoctorFinding[] {
  const limit = /^Max open files +(\d+|unlimited)/m.exec(limits)?.[1];
  if (limit === undefined) return [];
  if (limit === 'unlimited' || Number(limit) >= ENOUGH_FILES) return [okFinding(`The open file limit is ${limit}.`)];
  const next = `Set LimitNOFILE=${ENOUGH_FILES} in the systemd unit, or ulimit -n ${ENOUGH_FILES} before starting the daemon.`;
  return [adviceFinding(`The open file limit of this shell is only ${limit}. A busy daemon needs more.`, next)];
}

/** A daemon still opens the data that it has in a temporary directory, which many systems clear at boot. */
async function temporary(
  config: Config,
  option: (typeof DAEMON_DIRECTORY_SETTINGS)['nameDirs' | 'dataDirs'],
): Promise<readonly DoctorFinding[]> {
  const [path] = temporaryDefaultDirectories(config, option);
  if (path === undefined || !(await exists(path))) return [];
  const unset = config.sourceOf(option) === 'default' ? option : namenodeOptions.tmpDir;
  const text = `${unset.key} is not set, so a daemon has stored its data in ${path}.`;
  return [
    errorFinding(
      text,
      'The operating system may delete this directory on reboot. Configure a persistent directory, and move the data there.',
    ),
  ];
}

async function exists(path: string): Promise<boolean> {
  return (await stat(path).catch(() => undefined)) !== undefined;
}

/** @param more advice on how to free space */
async function directory(path: string, more: string): Promise<readonly DoctorFinding[]> {
  if (!(await exists(path))) return [];
  const { totalBytes, freeBytes, availableBytes } = await diskSpace(path);
  // As df does it: blocks that only root may use do not count.
  const used = totalBytes - freeBytes;
  const percent = Math.ceil((used / (used + availableBytes)) * 100);
  const text = `The disk of ${path} is ${percent} % full.`;
  if (percent < NEARLY_FULL * 100) return [okFinding(text)];
  return [errorFinding(text, more)];
}

/** Measures how long the disk of a journal needs to sync a small write. */
async function syncs(path: string, clock: Clock): Promise<readonly DoctorFinding[]> {
  if (!(await exists(path))) return [];
  const file = join(path, `.rfs-doctor-${process.pid}`);
  const times: number[] = [];
  try {
    const handle = await open(file, 'wx', 0o600);
    try {
      for (let i = 0; i < SYNCS; i++) {
        const beganMs = clock.monotonicMs();
        await handle.write(Buffer.alloc(SYNC_BYTES));
        await handle.datasync();
        times.push(clock.monotonicMs() - beganMs);
      }
    } finally {
      await handle.close();
      await rm(file);
    }
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const next =
      code === 'EACCES'
        ? 'Run this command as the user that runs the namenode.'
        : 'Correct this, and run rfs doctor again.';
    return [adviceFinding(`The disk of ${path} was not measured: ${message}.`, next)];
  }
  const ms = (times.sort((a, b) => a - b)[SYNCS >> 1] as number).toFixed(1);
  const text = `The disk of ${path} takes ${ms} ms to sync a small write.`;
  if (Number(ms) < SLOW_SYNC_MS) return [okFinding(text)];
  return [
    adviceFinding(
      `${text} Every namespace change waits for this sync.`,
      'Put dfs.namenode.name.dir on a dedicated SSD.',
    ),
  ];
}
