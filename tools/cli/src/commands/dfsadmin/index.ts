import type { Command } from '../../contract/index.js';
import { takeGeneric } from '../../hadoop/index.js';
import { messageOf, refuse, UsageError } from '../../options/index.js';
import type { Terminal } from '../../terminal/index.js';
import { isExpected } from '../fs/command/errors.js';
import { commandNamed, helpText } from './commands.js';
import { Admin } from './connection.js';
import { ArgumentError, EXIT_REFUSED, type Subcommand, usageOf } from './subcommand.js';

export { Admin } from './connection.js';
export { askForTrash, type TrashAnswer } from './replica-trash.js';

/** `rfs dfsadmin`: HDFS's options with one dash, with HDFS's messages, output and exit codes. */
export const dfsadmin: Command = {
  async run(args, context) {
    const { terminal } = context;
    let admin: Admin | undefined;
    let name = '';
    let command: Subcommand | undefined;
    try {
      const generic = takeGeneric(args);
      name = generic.rest[0] ?? '';
      const words = generic.rest.slice(1).filter((word) => word !== '--json');
      if (['-help', '--help', '-h'].includes(name)) {
        terminal.out(helpText(words[0]));
        return 0;
      }
      command = commandNamed(name);
      if (command === undefined) {
        terminal.err(`${name === '' ? '' : `${name.replace(/^-/, '')}: Unknown command\n`}${helpText()}`);
        return EXIT_REFUSED;
      }
      const [min, max] = command.arity;
      if (words.length < min || words.length > max) throw new ArgumentError();
      admin = new Admin(generic, context);
      return await command.run(words, admin, terminal, generic.json || args.includes('--json'));
    } catch (error) {
      return explain(name, command, error, terminal);
    } finally {
      admin?.close();
    }
  },
};

/** Explains an error like `DFSAdmin.run`: with the first line of a refusal, or with the usage after wrong arguments. */
function explain(name: string, command: Subcommand | undefined, error: unknown, terminal: Terminal): number {
  if (command !== undefined && (error instanceof ArgumentError || error instanceof UsageError)) {
    const problem = error instanceof UsageError ? `${name.slice(1)}: ${error.message}\n` : '';
    terminal.err(`${problem}${usageOf(command)}`);
    return EXIT_REFUSED;
  }
  if (!isExpected(error)) return refuse('dfsadmin', error, terminal);
  terminal.err(`${name.slice(1)}: ${messageOf(error)}\n`);
  return EXIT_REFUSED;
}

export { adminCommand } from './admin-command.js';
export { reasonsText, stopVerdictOf, waitUntilSafe } from './stop-verdict.js';
export { popFlag, popValue } from './text/args.js';
export type { Output, Verb } from './verbs.js';
export { Mistake, required, requiredPath, verbCommand } from './verbs.js';
