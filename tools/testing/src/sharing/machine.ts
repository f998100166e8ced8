import { type ChildProcess, execFileSync, fork, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, openSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import { RFS_PROGRAM_PATH } from '../cluster/index.js';
import type { LocalUserSyscalls } from './local-user.js';
import { OperationFailedError, SHARED_FILES_DIRECTORY } from './model.js';

const SPOOL_BYTES = 2_000_000;

/** A process of a local user. It makes one call at a time. */
export class LocalUserProcess {
  readonly name: string;
  private readonly child: ChildProcess;

  constructor(name: string) {
    this.name = name;
    this.child = fork(new URL('local-user.js', import.meta.url), [name], { serialization: 'advanced' });
  }

  /** Throws Refused with the name of the error number. */
  async call<Name extends keyof LocalUserSyscalls>(
    name: Name,
    ...args: Parameters<LocalUserSyscalls[Name]>
  ): Promise<ReturnType<LocalUserSyscalls[Name]>> {
    this.child.send([name, ...args]);
    const [{ result, errno, code }] = await once(this.child, 'message');
    if (code === undefined) return result;
    // Node.js has no names for ESTALE and EDQUOT.
    throw new OperationFailedError(
      Object.entries(constants.errno).find(([, number]) => number === -errno)?.[0] ?? code,
    );
  }

  stop(): void {
    this.child.kill('SIGKILL');
  }
}

/** A mount with `--allow-other` and a small spool, which stands for one machine. */
export class FuseMountHost {
  readonly name: string;
  readonly directory: string;
  private readonly spool: string;
  private daemon: ChildProcess | undefined;

  /** @param work gets the mount point, the spool and the log */
  constructor(name: string, work: string) {
    this.name = name;
    this.directory = join(work, name);
    this.spool = join(work, `${name}-spool`);
    mkdirSync(this.directory);
  }

  async start(): Promise<void> {
    const options = ['--allow-other', '--spool-dir', this.spool, '--spool-size', `${SPOOL_BYTES}`];
    const daemon = spawn(
      process.execPath,
      [RFS_PROGRAM_PATH, 'mount', ...options, SHARED_FILES_DIRECTORY, this.directory],
      {
        stdio: ['ignore', 'pipe', openSync(`${this.directory}.log`, 'a')],
      },
    );
    this.daemon = daemon;
    await Promise.race([once(daemon.stdout!, 'data'), once(daemon, 'exit')]);
    if (daemon.exitCode !== null) throw new Error(`rfs mount has exited; see ${this.directory}.log`);
  }

  /** `kill -9`. Calls on the mount fail until `unmount`. */
  async kill(): Promise<void> {
    const { daemon } = this;
    this.daemon = undefined;
    if (daemon?.kill('SIGKILL')) await once(daemon, 'exit');
  }

  unmount(): void {
    execFileSync('fusermount3', ['-u', '-z', this.directory]);
  }

  /** Kept files count as used space. */
  fillSpool(): void {
    writeFileSync(join(this.spool, 'kept-filler'), Buffer.alloc(SPOOL_BYTES));
  }

  emptySpool(): void {
    for (const name of readdirSync(this.spool)) rmSync(join(this.spool, name));
  }
}
