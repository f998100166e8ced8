import { execFile } from 'node:child_process';
import type { Logger } from '@rfs/base/log';
import { type GroupLookup, queued } from './group-lookup.js';

export interface OsGroupsOptions {
  readonly logger: Logger;
  /** A look-up that takes longer than this returns no groups: hadoop.security.groups.shell.command.timeout. */
  readonly timeoutMs?: number;
  /** The program to run, for tests. */
  readonly command?: string;
}

const MAX_OUTPUT_BYTES = 1 << 20;
const DEFAULT_TIMEOUT_MS = 10_000;

/**
 * The groups from the operating system, with the primary group first: the output of `id -Gn user`
 * (ShellBasedUnixGroupsMapping). The program runs without a shell. A name that it could read as an option has no
 * groups.
 */
export function osGroups(options: OsGroupsOptions): GroupLookup {
  const { logger, timeoutMs = DEFAULT_TIMEOUT_MS, command = 'id' } = options;
  const ask = queued((user, done) => {
    const settings = { timeout: timeoutMs, maxBuffer: MAX_OUTPUT_BYTES, killSignal: 'SIGKILL' } as const;
    execFile(command, ['-Gn', '--', user], settings, (error, output) => {
      if (error !== null) {
        logger.debug('no groups found', { user, error });
        done([]);
      } else done(output.split(/\s+/).filter((group) => group !== ''));
    });
  });
  return (user, done) => {
    if (user === '' || user.startsWith('-') || user.includes('\0')) done([]);
    else ask(user, done);
  };
}
