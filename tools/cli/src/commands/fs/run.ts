import type { Writable } from 'node:stream';
import { ConfigError } from '@rfs/base/config';
import type { Clock, Random } from '@rfs/base/env';
import { StartRefused } from '@rfs/base/failure';
import { stackLines } from '@rfs/base/text';
import type { Tracer } from '@rfs/base/tracing';
import type { CommandContext } from '../../contract/index.js';
import { clientConfig, takeGenericOptions } from '../../hadoop/index.js';
import { escapedText, terminatedLines, trustedLines } from '../../terminal/index.js';
import { FS_COMMANDS_WITH_JSON, fsShellCommands } from './commands/index.js';
import { FsShellEnvironment } from './environment.js';
import type { FsShellCommand } from './framework/command.js';
import { OutputClosed, UsageError } from './framework/errors.js';
import { OpenWrites } from './framework/open-writes.js';
import { ShellOutputStream } from './framework/output.js';
import type { FsShellContext } from './framework/shell.js';
import { StatusLine } from './framework/status-line.js';
import { printFsCommandList, printFsCommandUsage, runFsHelp } from './help.js';
import { openCommandTracer, runWithTracing } from './tracing.js';

/** The exit code that a shell sees after java.lang.System.exit(-1). */
const FAILED = 255;

/** The usual exit code of a program that SIGINT has ended. */
const INTERRUPTED = 130;

/** What the shell needs in addition to its arguments. */
export interface FsShellDeps extends Pick<CommandContext, 'environment' | 'workingDirectory'> {
  readonly stdin: AsyncIterable<Uint8Array>;
  readonly stdout: Writable;
  readonly stderr: Writable;
  readonly clock: Clock;
  readonly random: Random;
  /** Resolves when the user wants to stop (Ctrl-C). */
  readonly interrupted: Promise<void>;
  /** Called before each file is opened for writing. */
  readonly onWrite?: () => void;
}

/** Runs one command of the shell with the arguments after `rfs fs`. Returns the exit code. */
export async function runFsShell(args: readonly string[], host: FsShellDeps): Promise<number> {
  const status = new StatusLine(host.stderr);
  const out = new ShellOutputStream(host.stdout, status);
  const err = new ShellOutputStream(host.stderr, status);
  try {
    return await run(args, host, { out, err, status });
  } finally {
    await settle(out);
    await settle(err);
  }
}

async function run(
  args: readonly string[],
  host: FsShellDeps,
  { out, err, status }: Pick<FsShellContext, 'out' | 'err' | 'status'>,
): Promise<number> {
  let typed = '';
  let name = '';
  let environment: FsShellEnvironment | undefined;
  let tracer: Tracer | undefined;
  try {
    const generic = takeGenericOptions(args);
    typed = generic.rest[0] ?? '';
    name = typed.replace(/^-/, '');
    const words = generic.rest.slice(1);
    if (typed === '' || typed === '--help' || typed === '-h') {
      printFsCommandList(typed === '' ? err : out);
      return typed === '' ? FAILED : 0;
    }
    if (name === 'help' || name === 'usage') {
      runFsHelp(out, words, name === 'help');
      return 0;
    }
    const entry = fsShellCommands.get(name);
    if (entry === undefined) throw new UsageError('Unknown command');
    if (entry.info.replacedBy !== undefined) {
      err.line(`${name}: DEPRECATED: Please use '${entry.info.replacedBy}' instead.`);
    }
    const found = clientConfig(generic, host);
    tracer = openCommandTracer(found.config, host);
    const printNotice = (text: string): void => {
      status.erase();
      host.stderr.write(err.isTerminal ? escapedText(text) : text);
    };
    environment = new FsShellEnvironment(found, { ...host, printNotice }, tracer);
    const shell: FsShellContext = {
      out,
      err,
      status,
      stdin: host.stdin,
      systems: environment.systems,
      settings: environment.settings,
      clock: host.clock,
      random: host.random,
      json: generic.json || takeJson(name, words),
      writes: new OpenWrites(host.onWrite),
    };
    const command = new entry.make(shell, name);
    const running = runWithTracing(tracer, `rfs fs ${typed}`, () => command.run(words));
    const interrupted = host.interrupted.then(() => discard(command, running));
    const code = await Promise.race([running, interrupted]);
    return shell.writes.isInterrupted ? await interrupted : code;
  } catch (error) {
    return explain(error, typed, name, err);
  } finally {
    environment?.close();
    await tracer?.close();
  }
}

/** Deletes or closes incomplete files after the user has stopped the command. */
async function discard(command: FsShellCommand, running: Promise<number>): Promise<number> {
  // The command fails because its files are being deleted. This error is not shown.
  running.catch(() => undefined);
  await command.interrupt();
  return INTERRUPTED;
}

/** `--json` may also be among the options of a command. */
function takeJson(name: string, words: string[]): boolean {
  const end = words.indexOf('--');
  const at = words.indexOf('--json');
  if (!FS_COMMANDS_WITH_JSON.has(name) || at < 0 || (end >= 0 && end < at)) return false;
  words.splice(at, 1);
  return true;
}

function explain(error: unknown, typed: string, name: string, err: ShellOutputStream): number {
  if (error instanceof OutputClosed) return 0;
  if (error instanceof UsageError) {
    // As in Hadoop, each line of the message has the prefix. A line feed can only come from an argument.
    const lines = err.isTerminal ? [error.message] : error.message.split('\n');
    for (const line of lines) err.line(`${typed}: ${line}`);
    if (fsShellCommands.has(name)) printFsCommandUsage(err, name);
    else printFsCommandList(err);
    return FAILED;
  }
  if (error instanceof ConfigError || error instanceof StartRefused) {
    err.text(trustedLines(`${typed}: ${error.message}\n`));
    return FAILED;
  }
  err.line(`${typed}: Fatal internal error`);
  err.text(terminatedLines(stackLines(error instanceof Error ? (error.stack ?? error.message) : String(error))));
  return FAILED;
}

/** Writes the rest of the output. It is not an error any more if the reader has disconnected. */
async function settle(output: ShellOutputStream): Promise<void> {
  try {
    await output.flush();
  } catch (error) {
    if (!(error instanceof OutputClosed)) throw error;
  }
}
