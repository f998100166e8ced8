import { pause } from '@rfs/base/env';
import { readMigrationTrial } from '@rfs/namenode/namespace';
import type { FeatureOpenContext } from '@rfs/namenode/node';
import { findApacheNameDirectories } from '@rfs/namenode/node';

const POLL_MS = 200;

/**
 * Fences Apache's namenode on this machine once this node has the file system: immediately, or after it has joined its
 * group. Throws StartRefused if Apache has the newer state.
 */
export async function keepApacheFenced({ config, env, machine, lifecycle }: FeatureOpenContext): Promise<void> {
  const directories = findApacheNameDirectories(config, env.disk);
  if (directories.length === 0) return;
  const { fenceIfStale } = await import('../apache/storage/index.js');
  const fence = async (): Promise<void> => {
    const lastTxid = readMigrationTrial(machine.tree.store)?.lastTxid;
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
