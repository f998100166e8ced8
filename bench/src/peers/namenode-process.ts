import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, openSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { findFreePort } from '@rfs/base/network';
import { readMetrics } from './metrics.js';
import { SERVER_CORE } from './peer.js';
import { sleep, waitForPort } from './processes.js';
import { daemonNodeJsFlags, RFS_PROGRAM_PATH } from './rfs.js';

/** One rfs namenode that the benchmark itself kills and restarts. */
export class NamenodeProcess {
  readonly rpc: string;
  readonly http: string;
  private readonly directory: string;
  private readonly properties: Readonly<Record<string, string>>;
  private readonly cores: readonly number[];
  private child: ChildProcess | undefined;

  private constructor(
    directory: string,
    rpc: string,
    http: string,
    properties: Readonly<Record<string, string>>,
    cores: readonly number[],
  ) {
    this.directory = directory;
    this.rpc = rpc;
    this.http = http;
    this.properties = properties;
    this.cores = cores;
  }

  /**
   * Starts a namenode in a temporary directory and waits until it serves.
   * @param nameDirectory has its journal and store instead, and is not removed at the end
   */
  static async start(
    properties: Readonly<Record<string, string>>,
    cores: readonly number[] = [SERVER_CORE],
    nameDirectory?: string,
  ): Promise<NamenodeProcess> {
    const directory = mkdtempSync(join(tmpdir(), 'rfs-bench-namenode-'));
    const [rpc, http] = [await findFreePort(), await findFreePort()];
    const all = {
      ...properties,
      'rfs.namenode.format.wait': '0',
      'dfs.namenode.name.dir': `file://${resolve(nameDirectory ?? join(directory, 'name'))}`,
    };
    const namenode = new NamenodeProcess(directory, `127.0.0.1:${rpc}`, `127.0.0.1:${http}`, all, cores);
    namenode.exec();
    for (const address of [namenode.rpc, namenode.http]) await waitForPort(address, namenode);
    return namenode;
  }

  /** Starts the process without waiting for it to serve. */
  exec(): void {
    const settings = Object.entries(this.properties).flatMap(([name, value]) => ['-D', `${name}=${value}`]);
    const log = openSync(this.log, 'a');
    this.child = spawn(
      'taskset',
      [
        ...[
          '-c',
          this.cores.join(','),
          process.execPath,
          ...daemonNodeJsFlags(),
          RFS_PROGRAM_PATH,
          'namenode',
          '--bootstrap',
        ],
        ...['--rpc-address', this.rpc, '--http-address', this.http],
        ...settings,
      ],
      // The channel closes when this process ends for any reason, and then the namenode stops.
      { stdio: ['ignore', log, log, 'ipc'] },
    );
  }

  /** Kills the process, with kill -9 unless another signal is given. Resolves when it has ended. */
  kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    const child = this.child as ChildProcess;
    return new Promise((resolve) => {
      child.once('exit', () => resolve());
      child.kill(signal);
    });
  }

  get pid(): number {
    return this.child?.pid as number;
  }

  /** The path of the file with its output. */
  get log(): string {
    return join(this.directory, 'log');
  }

  /** Resolves when a remote store has all changes. With LMDB it resolves at once. */
  async checkpointed(): Promise<void> {
    while ((await readMetrics(this.http))('rfs_store_checkpoint_lag') > 0) await sleep(100);
  }

  async stop(): Promise<void> {
    await this.kill('SIGTERM');
    rmSync(this.directory, { recursive: true, force: true, maxRetries: 3 });
  }
}
