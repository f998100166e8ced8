import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Clock, Timer } from '@rfs/base/env';
import type { DaemonToSupervisorMessage } from '../daemon/index.js';
import type { DaemonPlan } from './plan.js';

const PROGRAM = fileURLToPath(new URL('../../../rfs/bin/rfs.js', import.meta.url));
/** The delay before a daemon that has exited is restarted. */
const RESTART_AFTER_MS = 1000;
/** The number of log lines that are shown when a daemon exits before it was ready. */
const TAIL_LINES = 15;
/**
 * Enough threads for the few disks of these datanodes. With the usual number (bin/rfs.js), four datanodes would have more
 * threads than some containers allow.
 */
const FEWER_THREADS = { UV_THREADPOOL_SIZE: '128' };

/** Receives the lifecycle events of a daemon. */
export interface DaemonLifecycleListener {
  died(daemon: SupervisedDaemon, how: string): void;
  /** The daemon serves calls, for the first time or after a restart. */
  serves(daemon: SupervisedDaemon): void;
  /** A namenode has become the leader or stepped down. */
  changed(): void;
}

/**
 * One daemon as a child process, which is restarted when it exits. The child has an IPC channel to this process. When
 * this process exits for any reason, the channel closes and the child stops. So even kill -9 of rfs up leaves no
 * processes behind.
 */
export class SupervisedDaemon {
  readonly plan: DaemonPlan;
  private readonly clock: Clock;
  private readonly watcher: DaemonLifecycleListener;
  private readonly shouldRestart: boolean;
  private readonly environment: Readonly<Record<string, string | undefined>>;
  private child: ChildProcess | undefined;
  private exited: Promise<void> = Promise.resolve();
  private restartTimer: Timer | undefined;
  private killTimer: Timer | undefined;
  private stopping = false;

  constructor(
    plan: DaemonPlan,
    options: {
      readonly clock: Clock;
      readonly watcher: DaemonLifecycleListener;
      readonly restarts: boolean;
      readonly environment: Readonly<Record<string, string | undefined>>;
    },
  ) {
    this.plan = plan;
    this.clock = options.clock;
    this.watcher = options.watcher;
    this.shouldRestart = options.restarts;
    this.environment = options.environment;
  }

  /** The process id of the running child; 0 when there is none. */
  get pid(): number {
    return this.child?.pid ?? 0;
  }

  /**
   * Starts the child. Resolves when the child reports that it is ready. Rejects with the end of its log if it exits
   * first, or if `timeoutMs` passes.
   */
  start(timeoutMs?: number): Promise<void> {
    let timer: Timer | undefined;
    return new Promise<void>((resolve, reject) => {
      const fail = (how: string): void => reject(new Error(`${this.plan.id} ${how}\n${this.logTail()}`));
      if (timeoutMs !== undefined)
        timer = this.clock.setTimer(timeoutMs, () => fail(`is not ready after ${timeoutMs / 1000} s`));
      this.launch(this.plan.bootstraps, resolve, fail);
    }).finally(() => timer?.cancel());
  }

  /** Asks the child to stop, and kills it after `timeoutMs` unless it asks for more time. Resolves when it has exited. */
  async stop(timeoutMs: number): Promise<void> {
    this.stopping = true;
    this.restartTimer?.cancel();
    const child = this.child;
    if (child === undefined) return;
    child.kill('SIGTERM');
    this.killAfter(timeoutMs);
    await this.exited;
    this.killTimer?.cancel();
  }

  private killAfter(timeoutMs: number): void {
    const { child } = this;
    this.killTimer?.cancel();
    this.killTimer = child && this.clock.setTimer(timeoutMs, () => child.kill('SIGKILL'));
  }

  private launch(bootstraps: boolean, onReady: () => void, onEarlyEnd: (how: string) => void): void {
    const log = openSync(this.plan.logFile, 'a');
    // Options for Node.js itself are passed on to the daemons, for profiles and heap limits.
    const args = [
      ...process.execArgv,
      PROGRAM,
      this.plan.command,
      '--conf',
      this.plan.confDirectory,
      // The cluster's directory is new, so there is no earlier file system.
      ...(bootstraps ? ['--bootstrap', '-D', 'rfs.namenode.format.wait=0'] : []),
    ];
    // The child gets its own session. So Ctrl-C in the terminal only reaches rfs up, which then stops everything in
    // order.
    const child = spawn(process.execPath, args, {
      detached: true,
      stdio: ['ignore', log, log, 'ipc'],
      env: {
        ...(this.plan.command === 'datanode' && FEWER_THREADS),
        ...this.environment,
        HADOOP_CONF_DIR: this.plan.confDirectory,
      },
    });
    closeSync(log);
    this.child = child;
    let ready = false;
    // The first message of a daemon says that it is ready.
    child.once('message', () => {
      ready = true;
      child.on('message', (message: DaemonToSupervisorMessage) => {
        if ('changed' in message) this.watcher.changed();
        else if (this.stopping) this.killAfter(message.stopTimeoutMs);
      });
      this.watcher.serves(this);
      onReady();
    });
    this.exited = new Promise((resolve) => {
      const ended = (how: string): void => {
        if (this.child === child) this.child = undefined;
        resolve();
        if (!ready) onEarlyEnd(how);
        this.afterEnd(how, ready);
      };
      child.once('error', (error) => ended(`could not be started: ${error.message}`));
      child.once('exit', (code, signal) =>
        ended(signal === null ? `exited with code ${code}` : `was terminated by ${signal}`),
      );
    });
  }

  private afterEnd(how: string, wasReady: boolean): void {
    if (this.stopping || !wasReady) return;
    this.watcher.died(this, how);
    if (this.shouldRestart) this.restartLater();
  }

  private restartLater(): void {
    this.restartTimer = this.clock.setTimer(RESTART_AFTER_MS, () =>
      this.launch(
        // The filesystem already exists, whatever has happened to this daemon's directory.
        false,
        () => undefined,
        (how) => {
          if (this.stopping) return;
          this.watcher.died(this, how);
          this.restartLater();
        },
      ),
    );
  }

  private logTail(): string {
    return readFileSync(this.plan.logFile, 'utf8').trimEnd().split('\n').slice(-TAIL_LINES).join('\n');
  }
}
