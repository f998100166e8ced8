import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process';
import type { Socket } from 'node:net';

interface Exit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

/**
 * `rfs up` as a child process, for tests. It does not keep this process alive. It stops and removes its temporary
 * directory when this process exits for any reason, because their IPC channel then closes.
 */
export class LocalClusterProcess<Description> {
  /** What `rfs up --json` has printed. */
  readonly description: Description;
  readonly child: ChildProcess;
  private readonly ended: Promise<Exit>;

  private constructor(child: ChildProcess, description: Description) {
    this.child = child;
    this.description = description;
    this.ended = new Promise((resolve) => child.once('exit', (code, signal) => resolve({ code, signal })));
    this.keepAlive(false);
  }

  /**
   * Starts a cluster, and waits until it serves. Throws with the standard error of `rfs up` if it exits first, as it
   * does when the cluster is not ready in time.
   * @param program the path of rfs.js
   * @param words more arguments of `rfs up`
   */
  static start<Description>(
    program: string,
    words: readonly string[],
    options: Pick<SpawnOptions, 'env' | 'signal'> = {},
  ): Promise<LocalClusterProcess<Description>> {
    const child = spawn(process.execPath, [program, 'up', '--json', ...words], {
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
      ...options,
    });
    return new Promise((resolve, reject) => {
      let output = '';
      let stderrText = '';
      child.stderr?.setEncoding('utf8').on('data', (text: string) => {
        stderrText += text;
      });
      child.once('error', reject);
      child.once('exit', (code) => reject(new Error(`rfs up exited with ${code}: ${stderrText}`)));
      child.stdout?.setEncoding('utf8').on('data', (text: string) => {
        output += text;
        if (!output.endsWith('\n')) return;
        resolve(new LocalClusterProcess(child, JSON.parse(output) as Description));
      });
    });
  }

  /** Sends a signal, and waits until `rfs up` has exited. */
  stop(signal: NodeJS.Signals): Promise<Exit> {
    this.keepAlive(true);
    this.child.kill(signal);
    return this.ended;
  }

  private keepAlive(wanted: boolean): void {
    const { child } = this;
    for (const handle of [child, child.channel, child.stdout as Socket, child.stderr as Socket]) {
      if (wanted) handle?.ref();
      else handle?.unref();
    }
  }
}
