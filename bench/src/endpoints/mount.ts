import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { RFS_PROGRAM_PATH } from '@rfs/testing/cluster';
import { option, parseOptions } from '../options/index.js';
import {
  cpuMs,
  exitedChildrenCpuMs,
  rfsUp,
  runProgram,
  SERVER_AND_LOAD_CORES,
  withScratchDirectory,
} from '../peers/index.js';
import { Comparison } from '../report/index.js';

/**
 * How fast is one large file read and written through `rfs mount`, compared with `rfs fs`? They take turns.
 * All processes may use both cores. It needs /dev/fuse.
 */
const options = parseOptions({ megabytes: option.number(2048), rounds: option.number(3) });
const { megabytes } = options;

await withScratchDirectory('mount', async (directory) => {
  const mounted = join(directory, 'mounted');
  mkdirSync(mounted);
  const cluster = ['--no-restart', '--dir', join(directory, 'cluster'), '--datanodes', '1', '-D', 'dfs.replication=1'];
  const { description, stop } = await rfsUp(cluster, SERVER_AND_LOAD_CORES);
  process.env.HADOOP_CONF_DIR = description.conf;
  const mount = spawn(process.execPath, [RFS_PROGRAM_PATH, 'mount', '/', mounted], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const ended = once(mount, 'exit');
  try {
    await Promise.race([
      once(mount.stdout, 'data'),
      ended.then(() => Promise.reject(new Error('rfs mount has ended'))),
    ]);
    const fs = `"${process.execPath}" "${RFS_PROGRAM_PATH}" fs`;
    const zeros = `dd if=/dev/zero bs=1M count=${megabytes} status=none`;
    // Each open drops the kernel's pages of the file, so every round reads from the datanode.
    const commands = [
      ['write', 'rfs fs', `${zeros} | ${fs} -put -f - /file`],
      ['write', 'the mount', `${zeros} of="${mounted}/file"`],
      ['read', 'rfs fs', `${fs} -cat /file > /dev/null`],
      ['read', 'the mount', `cat "${mounted}/file" > /dev/null`],
    ] as const;
    const comparison = new Comparison(`${megabytes} MB`, ['rfs fs', 'the mount']);
    const spentMs = () => cpuMs(mount.pid as number) + exitedChildrenCpuMs();
    for (let round = 0; round < options.rounds; round++) {
      for (const [operation, client, command] of commands) {
        const [startMs, beforeMs] = [performance.now(), spentMs()];
        await runProgram('sh', ['-c', command]);
        comparison.record(`${operation}, MB/s`, client, [(1000 * megabytes) / (performance.now() - startMs)]);
        comparison.record(`${operation}, the client's CPU time, s`, client, [(spentMs() - beforeMs) / 1000]);
      }
    }
    process.stdout.write(comparison.toMarkdown());
  } finally {
    mount.kill();
    await ended;
    await stop();
  }
});
