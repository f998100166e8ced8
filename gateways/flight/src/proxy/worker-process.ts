import { type ChildProcess, fork } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { type ClientHttp2Session, connect } from 'node:http2';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import type { Clock } from '@rfs/base/env';

/** The first and only message to a worker. */
export interface WorkerStartMessage {
  /** All settings of the daemon, as texts. */
  readonly settings: Readonly<Record<string, string>>;
  readonly maxMemoryBytes: number;
  readonly scratchDirectory: string;
}

export interface WorkerOptions extends Omit<WorkerStartMessage, 'scratchDirectory'> {
  /** The script of a worker. It gets a `WorkerStartMessage`, and serves the connection that `initWorkerProcess` returns. */
  readonly program: URL;
  readonly clock: Clock;
}

/** The trailer in which a worker reports its resident memory after a request, in bytes. */
export const WORKER_RSS_TRAILER = 'rfs-worker-rss';
export const WORKER_CONNECTION_FD = 4;
export const OUT_OF_MEMORY_SIGNAL = 'SIGUSR2';

/** The grace period before a stopping worker is killed, in which it can delete the file of a cancelled upload. */
const STOP_MS = 5000;
/** Large frames cost the proxy less. */
const SETTINGS = { initialWindowSize: 4 << 20, maxFrameSize: 1 << 20 };

/** A process that serves one Flight request at a time, over HTTP/2 on a pipe. */
export class WorkerProcess {
  readonly session: ClientHttp2Session;
  /** Resolves when the process has ended or could not be started: to a signal, an exit code or an error. */
  readonly ended: Promise<string>;
  private readonly child: ChildProcess;
  private readonly clock: Clock;

  /** Throws if the system has no room for a directory or no file descriptors. */
  constructor({ program, settings, maxMemoryBytes, clock }: WorkerOptions) {
    this.clock = clock;
    const scratchDirectory = mkdtempSync(join(tmpdir(), 'rfs-flight-'));
    const child = fork(program, { stdio: ['ignore', 'inherit', 'inherit', 'ipc', 'pipe'], execArgv: [] });
    this.child = child;
    this.ended = new Promise<string>((resolve) => {
      child.on('error', ({ message }) => child.pid === undefined && resolve(message));
      child.on('exit', (code, signal) => resolve(signal ?? `exit code ${code}`));
    }).finally(() => rmSync(scratchDirectory, { recursive: true, force: true }));
    if (!child.connected) throw new Error('there are no file descriptors for another process');
    child.send({ settings, maxMemoryBytes, scratchDirectory } satisfies WorkerStartMessage);
    const pipe = child.stdio[WORKER_CONNECTION_FD] as Duplex;
    this.session = connect('http://worker', { createConnection: () => pipe, settings: SETTINGS });
    this.session.on('connect', () => this.session.setLocalWindowSize(SETTINGS.initialWindowSize));
    // The request notices a broken connection by its stream.
    this.session.on('error', () => undefined);
  }

  get isConnected(): boolean {
    return !this.session.destroyed && !this.session.closed;
  }

  /** Asks the process to exit, and kills it after `STOP_MS`. */
  stop(): void {
    this.session.destroy();
    if (this.child.connected) this.child.disconnect();
    const timer = this.clock.setTimer(STOP_MS, () => this.child.kill('SIGKILL'));
    void this.ended.then(() => timer.cancel());
  }
}
