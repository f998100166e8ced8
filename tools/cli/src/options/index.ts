import { ConfigError } from '@rfs/base/config';
import { explainNativeLoadFailure, FailureError, StartRefused, summarizeMessage } from '@rfs/base/failure';
import { DEFAULT_NAMENODE } from '@rfs/client/environment';
import type { Argv } from 'yargs';
import type { Command } from '../contract/index.js';
import { type Terminal, trustedLines } from '../terminal/index.js';

/** Wrong arguments on the command line. The user gets the message without a stack. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
  /** Lines that follow the message. */
  readonly usage: string;

  constructor(message: string, usage = '') {
    super(message);
    this.usage = usage;
  }
}

/** The exit code for wrong arguments, as in shells and getopt. */
const EXIT_USAGE = 2;
const EXIT_REFUSED = 1;

/** Joins the lines of each paragraph, because yargs breaks them again to fit the terminal. Indented lines stay. */
export function unwrapParagraphs(text: string): string {
  return text.replace(/(\S)\n(?=\S)/g, '$1 ');
}

/**
 * Parses the arguments of a command with a prepared parser. The result is an exit code when there is nothing to do:
 * help was requested and printed, or an argument is invalid and the error was printed.
 */
export async function parseOptions<T>(
  name: string,
  parser: Argv<T>,
  args: readonly string[],
  terminal: Terminal,
): Promise<T | number> {
  let refused: string | undefined;
  let help = '';
  const strict = parser
    .scriptName(name)
    .version(false)
    .strictOptions()
    .exitProcess(false)
    .fail((message, error) => {
      refused = message ?? error.message;
    });
  const found = await strict.parseAsync(args.flatMap(splitProperty), {}, (_error, _argv, output) => {
    help = output;
  });
  if (refused !== undefined) {
    // yargs lists invalid values on lines of their own.
    return reportCommandError(name, new UsageError(refused.replaceAll('\n  Argument: ', ' Argument: ')), terminal);
  }
  if (help !== '') {
    terminal.out(trustedLines(`${help}\n`));
    return 0;
  }
  const misread = args.find((word) => isMisreadSwitch(word, found as Record<string, unknown>));
  if (misread === undefined) return found as T;
  return reportCommandError(
    name,
    new UsageError(`${misread}: the value must be true or false, or be left out`),
    terminal,
  );
}

/** yargs reads every value of a switch but "true" as false, so `--dry-run=yes` would start the real run. */
function isMisreadSwitch(word: string, found: Record<string, unknown>): boolean {
  const [, flag, value] = /^--([^=]+)=(.*)$/s.exec(word) ?? [];
  return flag !== undefined && found[flag] === false && value !== 'false';
}

/** Hadoop's tools accept `-Dname=value`. yargs would read it as the flags -D, -n, -a and so on. */
function splitProperty(word: string): string[] {
  return /^-D[^=]/.test(word) ? ['-D', word.slice(2)] : [word];
}

/**
 * Tells the user about an error in the arguments or the configuration, a local file, or a refusal of the cluster, and returns the
 * exit code. Other errors are thrown again.
 */
export function reportCommandError(name: string, error: unknown, terminal: Terminal): number {
  const ofLocalFile = error instanceof Error && 'syscall' in error && 'path' in error ? error.message : undefined;
  const refusal =
    error instanceof FailureError ? errorMessageOf(error) : (explainNativeLoadFailure(error) ?? ofLocalFile);
  if (refusal !== undefined) {
    terminal.err(`${name}: ${refusal}\n`);
    return EXIT_REFUSED;
  }
  if (!(error instanceof UsageError || error instanceof ConfigError || error instanceof StartRefused)) throw error;
  const message = `${name}: ${error.message}\n`;
  // A ConfigError has a line for each of the operator's wrong settings.
  if (error instanceof ConfigError) terminal.err(trustedLines(message));
  else terminal.err([message, error instanceof UsageError ? trustedLines(error.usage) : '']);
  return EXIT_USAGE;
}

/** A command whose errors are passed to {@link reportCommandError} under `name`. */
export function createCommand(name: string, run: Command['run']): Command {
  return {
    run: (args, context) => run(args, context).catch((error) => reportCommandError(name, error, context.terminal)),
  };
}

/**
 * The message of an error for the user, in one line: an Apache namenode adds its stack in further lines. When no
 * namenode can be reached, the line also says what to do.
 */
export function errorMessageOf(error: Error): string {
  const line = summarizeMessage(error.message);
  if (!(error instanceof FailureError) || error.failure.code !== 'ConnectException') return line;
  return line.startsWith(`${DEFAULT_NAMENODE}:`)
    ? `${line}. If your cluster is elsewhere, set HADOOP_CONF_DIR to the directory with its configuration`
    : `${line}. Run "rfs doctor" to find the cause`;
}

/** The line for the user while a command waits for the namenodes of `authority`. */
export function waitingForNamenodesMessage(authority: string): string {
  return `Still waiting for a namenode of ${authority}. Run "rfs doctor" to find the cause.\n`;
}

/** Converts `name=value` arguments to settings. Throws UsageError. */
export function parsePropertyArguments(words: readonly string[]): Record<string, string> {
  return Object.fromEntries(
    words.map((word) => {
      const equals = word.indexOf('=');
      if (equals < 1) throw new UsageError(`-D ${word}: expected name=value`);
      return [word.slice(0, equals), word.slice(equals + 1)];
    }),
  );
}
