// A name directory may have Apache's `current` beside rfs's own files, when its cluster moves in
// (docs/guides/clusters/moving-in.md).
import { join } from 'node:path';
import { type Config, namenodeOptions as options } from '@rfs/base/config';
import { type Disk, pause } from '@rfs/base/env';
import type { Lifecycle } from '@rfs/base/lifecycle';
import { type StateMachine, trialOf } from '../namespace/index.js';
import type { NamenodeEnv } from './env.js';
import { nameDirectoriesOf } from './storage/directories/name-directories.js';

const POLL_MS = 200;

/** The name directories in which Apache's namenode has a file system. */
function directoriesOfApache(config: Config, disk: Disk): string[] {
  return nameDirectoriesOf(config).filter((path) => disk.exists(join(path, 'current', 'VERSION')));
}

/** Why no new file system may be created, with the next step; undefined unless a name directory has one of Apache. */
export function apacheObstacle(config: Config, disk: Disk): string | undefined {
  const [directory] = directoriesOfApache(config, disk);
  return (
    directory &&
    `${directory} holds a file system of Apache HDFS. To take it over, run "rfs namenode --adopt". For a new one, give ` +
      `${options.nameDirs.key} a directory of its own`
  );
}

/**
 * Keeps Apache's namenode from starting on this machine, as soon as this node has its file system: at once, or when it has
 * joined its group. Throws StartRefused if it is Apache that has the newer state.
 */
export async function keepApacheFenced(
  config: Config,
  env: NamenodeEnv,
  machine: StateMachine,
  lifecycle: Lifecycle,
): Promise<void> {
  const directories = directoriesOfApache(config, env.disk);
  if (directories.length === 0) return;
  const { fenceIfStale } = await import('@rfs/apache/storage');
  const fence = async (): Promise<void> => {
    const lastTxid = trialOf(machine.tree.store)?.lastTxid;
    for (const directory of directories) await fenceIfStale(directory, machine.groupId, lastTxid);
  };
  if (machine.identity !== undefined) return fence();
  const stop = new AbortController();
  lifecycle.add("fence of Apache's directories", () => stop.abort());
  const afterJoining = async (): Promise<void> => {
    while (machine.identity === undefined && !stop.signal.aborted) await pause(env.clock, POLL_MS, stop.signal);
    if (!stop.signal.aborted) await fence();
  };
  afterJoining().catch(env.fatal);
}
