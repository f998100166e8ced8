import { FailureError } from '@rfs/base/failure';
import type { Command } from '../../contract/index.js';
import { takeGenericOptions } from '../../hadoop/index.js';
import { errorMessageOf, reportCommandError } from '../../options/index.js';
import type { Terminal } from '../../terminal/index.js';
import { HAADMIN_SUBCOMMANDS, type HaAdminSubcommand } from './commands.js';
import { RaftGroupAdminClient } from './connection.js';

export { RaftGroupAdminClient, type RaftGroupDescription } from './connection.js';
export { type DaemonReleases, groupDaemonsByRelease } from './releases.js';
export { fetchRaftGroupStatus } from './status.js';

/** The exit code of Hadoop's tools after a refusal or for wrong arguments: -1. */
const EXIT_REFUSED = 255;

/**
 * `rfs haadmin`: HDFS's commands with one dash, with HDFS's messages, output and exit codes, and rfs's own commands for
 * the group.
 */
export const haadminCommand: Command = {
  async run(args, context) {
    const { terminal } = context;
    let admin: RaftGroupAdminClient | undefined;
    let name = '';
    try {
      const generic = takeGenericOptions(args);
      const rest = generic.rest.filter((word) => word !== '--json');
      const json = generic.json || rest.length < generic.rest.length;
      const nameservice = rest[0] === '-ns' ? rest.splice(0, 2)[1] : undefined;
      name = rest[0] ?? '';
      if (['-help', '--help', '-h'].includes(name)) return help(rest[1], terminal);
      const command = HAADMIN_SUBCOMMANDS[name];
      if (command === undefined) return unknown(name, terminal);
      const words = wordsOf(command, rest.slice(1));
      if (words === undefined) {
        terminal.err(`${name.slice(1)}: incorrect number of arguments\n${usageOf(name, command)}`);
        return EXIT_REFUSED;
      }
      admin = new RaftGroupAdminClient(generic, context, nameservice);
      return await command.run(words, admin, terminal, json);
    } catch (error) {
      if (!(error instanceof FailureError)) return reportCommandError('haadmin', error, terminal);
      terminal.err(`${problemOf(name, error)}: ${errorMessageOf(error)}\n`);
      return EXIT_REFUSED;
    } finally {
      admin?.close();
    }
  },
};

/** The start of HAAdmin.run's line about a refusal. */
function problemOf(name: string, { failure }: FailureError): string {
  if (failure.code === 'IllegalArgumentException') return 'Illegal argument';
  if (failure.code === 'HealthCheckFailedException') return 'Health check failed';
  return name === '-failover' ? 'Failover failed' : 'Operation failed';
}

/** The arguments that are not options of the command; undefined when there are too few or too many. */
function wordsOf(command: HaAdminSubcommand, given: readonly string[]): readonly string[] | undefined {
  const options = command.options ?? [];
  const words = given.filter((word) => !options.includes(word.replace(/^--?/, '')));
  const [min, max] = command.arity;
  return words.length < min || words.length > max ? undefined : words;
}

function unknown(name: string, terminal: Terminal): number {
  if (name !== '') {
    const isCommand = name.startsWith('-');
    terminal.err(
      isCommand ? `${name.slice(1)}: Unknown command\n` : `Bad command '${name}': expected command starting with '-'\n`,
    );
  }
  const lines = Object.entries(HAADMIN_SUBCOMMANDS).map(([each, { usage }]) => `    [${`${each} ${usage}`.trimEnd()}]`);
  terminal.err(`Usage: haadmin [-ns <nameserviceId>]\n${lines.join('\n')}\n    [-help <command>]\n`);
  return EXIT_REFUSED;
}

/** The help of one command in HDFS's format, or of all. */
function help(name: string | undefined, terminal: Terminal): number {
  if (name === undefined) {
    const entries = Object.entries(HAADMIN_SUBCOMMANDS).map(([each, { usage, help }]) => {
      return `  ${`${each} ${usage}`.trimEnd()}\n        ${help}\n`;
    });
    terminal.out(`Usage: rfs haadmin [-ns <nameserviceId>] COMMAND\n\n${entries.join('')}`);
    return 0;
  }
  const wanted = name.startsWith('-') ? name : `-${name}`;
  const command = HAADMIN_SUBCOMMANDS[wanted];
  if (command === undefined) {
    terminal.err(`${wanted}: Unknown command\n`);
    return EXIT_REFUSED;
  }
  terminal.out(`${wanted}${command.usage === '' ? '' : ` [${command.usage}]`}: ${command.help}\n`);
  return 0;
}

function usageOf(name: string, { usage }: HaAdminSubcommand): string {
  return `Usage: haadmin [-ns <nameserviceId>] [${`${name} ${usage}`.trimEnd()}]\n`;
}

export { formatLastScrubAge, type RaftGroupStatus, type RaftMemberStatus } from './status.js';
