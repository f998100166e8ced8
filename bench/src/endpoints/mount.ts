import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { RFS_PROGRAM_PATH } from '@rfs/testing/cluster';
import {
  cpuMs,
  exitedChildrenCpuMs,
  rfsUp,
  runProgram,
  SERVER_AND_LOAD_CORES,
  withScratchDirectory,
} from '../peers/index.js';
import { markdownTable } from '../report/index.js';

/**
 * How fast is one large file read and written through `rfs mount`, compared with `rfs fs`? The ways take turns, and the
 * best round of each counts. All processes may use both cores. It needs /dev/fuse.
 */
const { values } = parseArgs({
  options: { megabytes: { type: 'string', default: '2048' }, rounds: { type: 'string', default: '5' } },
});
const megabytes = Number(values.megabytes);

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
    const ways = [
      { name: 'rfs fs -put', command: `${zeros} | ${fs} -put -f - /file` },
      { name: 'dd to the mount', command: `${zeros} of="${mounted}/file"` },
      { name: 'rfs fs -cat', command: `${fs} -cat /file > /dev/null` },
      { name: 'cat from the mount', command: `cat "${mounted}/file" > /dev/null` },
    ].map((way) => ({ ...way, tookMs: Number.POSITIVE_INFINITY, spentMs: Number.POSITIVE_INFINITY }));
    const spentMs = () => cpuMs(mount.pid as number) + exitedChildrenCpuMs();
    for (let round = 0; round < Number(values.rounds); round++) {
      for (const way of ways) {
        const [startMs, beforeMs] = [performance.now(), spentMs()];
        await runProgram('sh', ['-c', way.command]);
        way.tookMs = Math.min(way.tookMs, performance.now() - startMs);
        way.spentMs = Math.min(way.spentMs, spentMs() - beforeMs);
      }
    }
    const rows = ways.map((way) => [
      way.name,
      ((1000 * megabytes) / way.tookMs).toFixed(0),
      (way.spentMs / 1000).toFixed(2),
    ]);
    process.stdout.write(markdownTable([[`${megabytes} MB by`, 'MB/s', 'cpu s of the client side'], ...rows]));
  } finally {
    mount.kill();
    await ended;
    await stop();
  }
});
