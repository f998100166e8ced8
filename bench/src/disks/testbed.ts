import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { createInterface } from 'node:readline';

const LOG_TAIL_CHARACTERS = 3000;

/** A temporary directory with processes and mounts. All are removed by `close`, or when this process exits. */
export class Testbed {
  readonly directory = mkdtempSync(join(tmpdir(), 'rfs-bench-disks-'));
  private readonly cleanups: (() => void)[] = [];

  constructor() {
    process.once('exit', this.close);
    this.defer(() => rmSync(this.directory, { recursive: true, force: true, maxRetries: 3 }));
  }

  /** Runs the deferred actions in reverse order. A failure stops this, so that nothing is deleted through a mount. */
  readonly close = (): void => {
    process.off('exit', this.close);
    for (const cleanup of this.cleanups.splice(0).reverse()) cleanup();
  };

  defer(cleanup: () => void): void {
    this.cleanups.push(cleanup);
  }

  /** The path of a subdirectory, which is created if necessary. */
  subdirectory(name: string): string {
    mkdirSync(join(this.directory, name), { recursive: true });
    return join(this.directory, name);
  }

  /** Starts a program whose output is appended to the log `name`. */
  start(name: string, command: readonly string[]): ChildProcess {
    const log = this.openLog(name);
    return this.spawn(command, ['ignore', log, log]);
  }

  /**
   * Starts a program that answers each line of its input with a line of JSON.
   * @returns a function for one request. It throws if the program exits, or responds with an `error`
   */
  startCoprocess<Response>(name: string, command: readonly string[]): (request: string) => Promise<Response> {
    const child = this.spawn(command, ['pipe', 'pipe', this.openLog(name)]);
    const lines = createInterface(child.stdout!)[Symbol.asyncIterator]();
    return async (request) => {
      child.stdin!.write(`${request}\n`);
      const { done, value } = await lines.next();
      if (done) throw this.exitError(name);
      const response = JSON.parse(value) as Response & { error?: string };
      if (response.error !== undefined) throw new ChildRequestFailed(`${request}: ${response.error}`);
      return response;
    };
  }

  /** The error for a program that has exited unexpectedly, with the end of its log. */
  exitError(name: string): Error {
    const log = readFileSync(join(this.directory, `${name}.log`), 'utf8');
    return new Error(`${name} has exited. Its log ends with:\n${log.slice(-LOG_TAIL_CHARACTERS)}`);
  }

  private openLog(name: string): number {
    return openSync(join(this.directory, `${name}.log`), 'a');
  }

  private spawn([program, ...args]: readonly string[], stdio: NonNullable<SpawnOptions['stdio']>): ChildProcess {
    const child = spawn(program!, args, { stdio });
    this.defer(() => child.kill('SIGKILL'));
    return child;
  }
}

/** A program has reported an error for one request, and is still running. */
export class ChildRequestFailed extends Error {}

export const hasExited = (child: ChildProcess): boolean => child.exitCode !== null || child.signalCode !== null;

/** Resolves when the process has exited, for any reason. */
export async function waitForExit(child: ChildProcess): Promise<void> {
  if (!hasExited(child)) await once(child, 'exit');
}
