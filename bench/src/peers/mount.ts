import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { RFS_PROGRAM_PATH } from './rfs.js';

/**
 * Runs `work` while the root of a cluster is mounted on a new directory. It needs /dev/fuse.
 * @param conf the directory with the cluster's configuration
 * @param work gets the process id of the mount
 */
export async function withMount<T>(conf: string, directory: string, work: (pid: number) => Promise<T>): Promise<T> {
  mkdirSync(directory);
  const mount = spawn(process.execPath, [RFS_PROGRAM_PATH, 'mount', '/', directory], {
    env: { ...process.env, HADOOP_CONF_DIR: conf },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const ended = once(mount, 'exit');
  try {
    await Promise.race([
      once(mount.stdout, 'data'),
      ended.then(() => Promise.reject(new Error('rfs mount has ended'))),
    ]);
    return await work(mount.pid as number);
  } finally {
    mount.kill();
    await ended;
  }
}
