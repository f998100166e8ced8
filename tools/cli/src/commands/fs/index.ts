import { systemClock, systemRandom } from '@rfs/base/system';
import type { Command } from '../../contract/index.js';
import { StandardInput } from '../../terminal/index.js';
import { runShell } from './run.js';

/** `rfs fs`: HDFS's shell. It transfers bytes, so it uses the streams directly. */
export const fs: Command = {
  async run(args, { environment, workingDirectory }) {
    const stdin = new StandardInput();
    const code = await runShell(args, {
      environment,
      workingDirectory,
      stdin,
      stdout: process.stdout,
      stderr: process.stderr,
      clock: systemClock,
      random: systemRandom(),
      interrupted: new Promise((resolve) => {
        process.once('SIGINT', () => resolve());
      }),
    });
    stdin.close();
    return code;
  },
};

export { runShell };
