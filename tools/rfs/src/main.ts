import './outputs.js';

import { commandNamed } from '@rfs/cli/commands';
import type { CommandContext } from '@rfs/cli/contract';
import { StandardTerminal } from '@rfs/cli/terminal';
import { FEATURES } from './features/index.js';
import { overview } from './help.js';

const context: CommandContext = {
  terminal: new StandardTerminal(),
  environment: process.env,
  workingDirectory: process.cwd(),
  features: FEATURES,
};

// The bundle is a script, and scripts cannot wait with `await`. If the command waits for something that can never
// happen, Node.js ends without an answer. The exit code is then the one that Node.js uses for this itself.
const withoutAnswer = (): void => {
  process.exitCode = 13;
};
process.once('beforeExit', withoutAnswer);
void dispatch(process.argv.slice(2)).then((code) => {
  process.off('beforeExit', withoutAnswer);
  process.exitCode = code;
});

/** Finds the command and loads only its code, so that a daemon's start does not have to load the other commands. */
async function dispatch(words: readonly string[]): Promise<number> {
  const [name, ...args] = words;
  const { terminal } = context;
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
    return await command.run(args, context);
  } catch (error) {
    // Loaded only now, so that commands without settings start faster.
    const { refuse } = await import('@rfs/cli/options');
    return refuse(`rfs ${name}`, error, terminal);
  }
}
