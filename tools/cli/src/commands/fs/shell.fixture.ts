import { Writable } from 'node:stream';
import { systemClock, systemRandom } from '@rfs/base/system';
import { type FsShellDeps, runFsShell } from './run.js';

/** A stream that stores what is written. */
class Kept extends Writable {
  readonly pieces: Buffer[] = [];

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.pieces.push(Buffer.from(chunk));
    done();
  }

  get bytes(): Buffer {
    const all = Buffer.alloc(this.pieces.reduce((sum, { length }) => sum + length, 0));
    let at = 0;
    for (const chunk of this.pieces) at += chunk.copy(all, at);
    return all;
  }
}

/** The tests run commands as root. This makes root a superuser of a cluster that another user runs. */
export const ROOT_AS_SUPERUSER_ARGS = ['-D', 'hadoop.user.group.static.mapping.overrides=root=supergroup'];

export interface FsShellRunResult {
  readonly code: number;
  readonly out: string;
  readonly err: string;
  readonly bytes: Buffer;
}

/** Runs one command of the shell in this process. */
export async function runFsShellInProcess(
  args: readonly string[],
  workingDirectory: string,
  input: readonly Uint8Array[] = [],
  more: Partial<FsShellDeps> = {},
): Promise<FsShellRunResult> {
  const [stdout, stderr] = [new Kept(), new Kept()];
  const code = await runFsShell(args, {
    environment: { HADOOP_USER_NAME: 'root' },
    workingDirectory,
    stdin: (async function* () {
      yield* input;
    })(),
    stdout,
    stderr,
    clock: systemClock,
    random: systemRandom(),
    interrupted: new Promise(() => undefined),
    ...more,
  });
  return { code, out: stdout.bytes.toString('utf8'), err: stderr.bytes.toString('utf8'), bytes: stdout.bytes };
}
