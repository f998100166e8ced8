import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { until } from './process-cluster.js';

const RFS = fileURLToPath(new URL('../../../rfs/bin/rfs.js', import.meta.url));

/** The running daemons. They are killed when this process ends before it has stopped them. */
const running = new Set<ChildProcess>();
process.on('exit', () => {
  for (const child of running) child.kill('SIGKILL');
});

/** `rfs namenode` or `rfs datanode` in its own process. */
export class DaemonProcess {
  /** Resolves when the process has ended. */
  readonly ended: Promise<unknown>;
  /** What it has written to its standard error. */
  log = '';
  private readonly child: ChildProcess;

  constructor(
    command: 'namenode' | 'datanode',
    words: readonly string[],
    environment: Readonly<Record<string, string>> = {},
  ) {
    const env = { ...process.env, ...environment };
    this.child = spawn(process.execPath, [RFS, command, ...words], { stdio: ['ignore', 'inherit', 'pipe'], env });
    running.add(this.child);
    this.child.once('exit', () => running.delete(this.child));
    this.ended = once(this.child, 'close');
    this.child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      this.log += text;
    });
  }

  get pid(): number {
    return this.child.pid as number;
  }

  get isGone(): boolean {
    return this.child.exitCode !== null || this.child.signalCode !== null;
  }

  /** Sends a signal if the process still runs, and waits until it has ended. */
  async end(signal: NodeJS.Signals): Promise<void> {
    this.child.kill(signal);
    await this.ended;
  }
}

/** `rfs namenode` in its own process. */
export class NamenodeProcess extends DaemonProcess {
  constructor(words: readonly string[], environment: Readonly<Record<string, string>> = {}) {
    super('namenode', words, environment);
  }

  /** The RPC address, once the namenode serves. Throws with the namenode’s log when it ends before that. */
  async rpc(): Promise<string> {
    await until('the namenode serves', () => {
      if (this.isGone) throw new Error(`the namenode has ended: ${this.log}`);
      return this.log.includes('namenode serves');
    });
    return /"rpc":"([^"]*)"[^\n]*namenode serves/.exec(this.log)?.[1] as string;
  }

  /** Lines of its output that are not log lines. LMDB writes such lines when it finds invalid pages. */
  get complaints(): string[] {
    return this.log.split('\n').filter((line) => line !== '' && !line.startsWith('{'));
  }
}
