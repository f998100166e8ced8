import { pause } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import { systemClock } from '@rfs/base/system';
import { DfsAdminClient } from '../dfsadmin/connection.js';
import { popOptionValue } from '../dfsadmin/text/args.js';
import type { DebugSubcommand } from './command.js';

const PAUSE_MS = 5000;

export const recoverLeaseSubcommand: DebugSubcommand = {
  usage: 'recoverLease -path <path> [-retries <num-retries>]',
  help:
    '  Recover the lease on the specified path.  The path must reside on an\n' +
    '  HDFS filesystem.  The default number of retries is 1.',
  async run(given, context) {
    const { terminal, generic } = context;
    const args = [...given];
    const path = popOptionValue(args, '-path');
    const tries = Number(popOptionValue(args, '-retries') ?? 1);
    if (path === undefined) {
      terminal.err('You must supply a -path argument to recoverLease.\n');
      return 1;
    }
    if (!Number.isSafeInteger(tries)) {
      terminal.err('Failed to parse the argument to -retries\n');
      return 1;
    }
    const admin = new DfsAdminClient(generic, context);
    try {
      const { path: src, calls } = admin.at(path);
      for (let done = 1; ; done++) {
        try {
          if ((await calls.call('recoverLease', { src, clientName: 'rfs-debug' })).result) {
            terminal.out(`recoverLease SUCCEEDED on ${path}\n`);
            return 0;
          }
          terminal.err('recoverLease returned false.\n');
        } catch (error) {
          if (!(error instanceof FailureError)) throw error;
          terminal.err(`recoverLease got exception: ${error.message}\n`);
          if (error.failure.code === 'FileNotFoundException') {
            terminal.err(`Giving up on recoverLease for ${path} after 1 try\n`);
            return 1;
          }
        }
        if (done >= tries) break;
        terminal.err(`Retrying in ${PAUSE_MS} ms...\n`);
        await pause(systemClock, PAUSE_MS);
        terminal.err(`Retry #${done}\n`);
      }
      terminal.err(`Giving up on recoverLease for ${path} after ${tries}${tries === 1 ? ' try.' : ' tries.'}\n`);
      return 1;
    } finally {
      admin.close();
    }
  },
};
