import { join } from 'node:path';
import { RFS_PROGRAM_PATH } from '@rfs/testing/cluster';
import { option, parseOptions } from '../options/index.js';
import {
  cpuMs,
  exitedChildrenCpuMs,
  rfsUp,
  runProgram,
  SERVER_AND_LOAD_CORES,
  withMount,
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
  const cluster = ['--no-restart', '--dir', join(directory, 'cluster'), '--datanodes', '1', '-D', 'dfs.replication=1'];
  const { description, stop } = await rfsUp(cluster, SERVER_AND_LOAD_CORES);
  process.env.HADOOP_CONF_DIR = description.conf;
  await withMount(description.conf, mounted, async (pid) => {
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
    const spentMs = () => cpuMs(pid) + exitedChildrenCpuMs();
    for (let round = 0; round < options.rounds; round++) {
      for (const [operation, client, command] of commands) {
        const [startMs, beforeMs] = [performance.now(), spentMs()];
        await runProgram('sh', ['-c', command]);
        comparison.record(`${operation}, MB/s`, client, [(1000 * megabytes) / (performance.now() - startMs)]);
        comparison.record(`${operation}, the client's CPU time, s`, client, [(spentMs() - beforeMs) / 1000]);
      }
    }
    process.stdout.write(comparison.toMarkdown());
  }).finally(stop);
});
