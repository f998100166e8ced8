import type { Command, Feature } from '../../contract/index.js';
import { captureCommandHelp } from '../../contract/index.js';
import { fsShellCommands } from '../fs/commands/index.js';

/** An option or a verb: one or two dashes, and a name that begins with a letter. */
const OPTION = /(?<![\w-])--?[A-Za-z][\w-]*/g;

/** The options in a usage or help text, without repetitions. */
function optionsIn(text: string): string[] {
  return [...new Set(text.match(OPTION) ?? [])].sort();
}

/** The options that a command names in its `--help`. `run` is the command, or as much of it as prints the help. */
export async function optionsFromHelp(run: Command['run'], features: readonly Feature[]): Promise<string[]> {
  return optionsIn(await captureCommandHelp(run, 1000, features));
}

/** The options of each verb of `rfs fs`, by the verb with its dash. In the help, an option begins a line. */
export function fsShellOptionsByVerb(): ReadonlyMap<string, readonly string[]> {
  return new Map(
    [...fsShellCommands.values()].map(({ info: { name, usage, help } }) => {
      const described = help.match(/^\s*-\w+/gm) ?? [];
      return [`-${name}`, optionsIn([usage, ...described].join(' '))];
    }),
  );
}
