import type { Config } from '@rfs/base/config';
import { exportToApache, type NamenodeEnv } from '@rfs/namenode/node';
import type { Terminal } from '../terminal/index.js';

/** `rfs namenode --export`. Returns the exit code. */
export async function exportCommand(
  config: Config,
  env: NamenodeEnv,
  force: boolean,
  terminal: Terminal,
): Promise<number> {
  try {
    const { paths, inodeCount, txid } = await exportToApache(config, env, force, ({ text, remedy }) => {
      terminal.err(remedy === undefined ? `note: ${text}\n` : `problem: ${text}\n  what helps: ${remedy}\n`);
    });
    terminal.out(
      `Wrote ${inodeCount} inodes, up to transaction ${txid}, to\n${paths.map((path) => `  ${path}\n`).join('')}`,
    );
    terminal.out(
      "Now start Apache's namenode here. A further one first needs: hdfs namenode -bootstrapStandby -force\n" +
        'Start no namenode of rfs again. To move in again later, first remove all but "current" and "in_use.lock" from the\n' +
        'name directories of all namenodes, and empty those of rfs journalnode. A remote store must be an empty one.\n',
    );
    return 0;
  } catch (error) {
    terminal.err(`rfs namenode: ${(error as Error).message}\n`);
    return 1;
  }
}
