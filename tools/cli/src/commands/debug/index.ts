import type { Command } from '../../contract/index.js';
import { takeGeneric } from '../../hadoop/index.js';
import { refuse, UsageError } from '../../options/index.js';
import { isExpected } from '../fs/command/errors.js';
import type { DebugCommand } from './command.js';
import { computeMeta, verifyMeta } from './meta-file.js';
import { recoverLease } from './recover-lease.js';
import { verifyEC } from './verify-ec.js';

const COMMANDS: Readonly<Record<string, DebugCommand>> = { verifyMeta, computeMeta, recoverLease, verifyEC };

/** `rfs debug`: HDFS's commands for files with problems, with HDFS's exit codes (DebugAdmin). */
export const debug: Command = {
  async run(args, context) {
    const { terminal } = context;
    try {
      const generic = takeGeneric(args);
      const [name = 'help', ...words] = generic.rest;
      const command = Object.hasOwn(COMMANDS, name) ? COMMANDS[name] : undefined;
      if (command !== undefined && words.length > 0) return await command.run(words, { ...context, generic });
      const asked = command ?? (name === 'help' && words.length > 0 ? COMMANDS[words[0]!] : undefined);
      if (asked !== undefined) {
        terminal.out(`${asked.usage}\n${asked.help}\n\n`);
        return command === undefined ? 0 : 1;
      }
      const isHelp = ['help', '-h', '-help', '--help'].includes(name);
      terminal.out(`Usage: rfs debug <command> [arguments]\n\n${Object.values(COMMANDS).map(lineOf).join('')}`);
      return isHelp ? 0 : 1;
    } catch (error) {
      if (error instanceof UsageError || !isExpected(error)) return refuse('debug', error, terminal);
      terminal.err(`debug: ${error.message}\n`);
      return 1;
    }
  },
};

const lineOf = ({ usage }: DebugCommand): string => `${usage}\n`;
