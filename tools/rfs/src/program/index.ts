import { maxOf } from '@rfs/base/collections';
import { commandNamed, commandsOf } from '@rfs/cli/commands';
import type { CommandContext, Feature } from '@rfs/cli/contract';
import * as list from '../features.js';

export const FEATURES: readonly Feature[] = Object.values(list);

/** The subcommands of the core and of the features. */
export const COMMANDS = commandsOf(FEATURES);

/** Finds the command and loads only its code, so that a daemon's start does not have to load the other commands. */
export async function dispatch(words: readonly string[], outside: Omit<CommandContext, 'features'>): Promise<number> {
  const [name, ...args] = words;
  const { terminal } = outside;
  if (name === undefined || ['help', '--help', '-h', '-help'].includes(name)) {
    terminal.out(overview());
    return 0;
  }
  const entry = commandNamed(['--version', '-v'].includes(name) ? 'version' : name, FEATURES);
  if (entry === undefined) {
    terminal.err(`rfs: there is no command "${name}".\n${overview()}`);
    return 2;
  }
  const command = await entry.load();
  try {
    return await command.run(args, { ...outside, features: FEATURES });
  } catch (error) {
    // Loaded only now, so that commands without settings start faster.
    const { refuse } = await import('@rfs/cli/options');
    return refuse(`rfs ${name}`, error, terminal);
  }
}

/** The overview of rfs, with one line per command. */
function overview(): string {
  const names = Object.entries(COMMANDS);
  const width = maxOf(names.map(([name]) => name.length));
  const lines = names.map(([name, { summary }]) => `  rfs ${name.padEnd(width)}  ${summary}`);
  return `rfs, a distributed filesystem that is compatible with HDFS\n\n${lines.join('\n')}\n\nrfs COMMAND --help describes one of them.\n`;
}
