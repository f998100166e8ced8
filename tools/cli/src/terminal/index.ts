import type { Terminal } from './standard-terminal.js';

export { interruptible } from './interrupt.js';
export { isReaderGone, StandardInput, takeOutputs } from './standard-streams.js';
export { StandardTerminal, type Terminal } from './standard-terminal.js';

/** Everything that a command gets from outside. */
export interface CommandContext {
  readonly terminal: Terminal;
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly workingDirectory: string;
}

/** One subcommand of rfs. Its code is loaded only when it is called. */
export interface Command {
  /** Runs with the arguments after the command's name. Returns the exit code. */
  run(args: readonly string[], context: CommandContext): Promise<number>;
}

/** What a command prints for `--help`, on a terminal that is `columns` characters wide. */
export async function helpOf(
  run: (...args: Parameters<Command['run']>) => Promise<unknown>,
  columns: number,
): Promise<string> {
  let help = '';
  const keep = (text: string): void => {
    help += text;
  };
  const terminal: Terminal = { out: keep, err: keep, taken: async () => {}, interactive: false, columns };
  await run(['--help'], { terminal, environment: {}, workingDirectory: '/' });
  return help;
}
