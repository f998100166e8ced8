import { type ChildProcess, fork } from 'node:child_process';
import { Config } from '@rfs/base/config';
import type { Clock, Timer } from '@rfs/base/env';
import { Failure, orThrow } from '@rfs/base/failure';
import { Lifecycle } from '@rfs/base/lifecycle';
import type { Logger } from '@rfs/base/log';
import { failure } from '@rfs/protocol/exceptions';
import type { NamenodeEnv } from '../env.js';
import type { Job, Reply, Request, Start } from './messages.js';

/** The build puts the program next to this code, bundled or not. */
const PROGRAM = new URL('./data-process.js', import.meta.url);
/** The process ends after so long without a job. */
const IDLE_MS = 10_000;

/**
 * Runs a namenode's work on file bytes in a child process, which is an ordinary client: the conversions of tiering rules,
 * and the copies of `fsck -move`. The process starts with the first job, and again after it has died.
 */
export class DataProcess {
  private readonly start: Start;
  private readonly clock: Clock;
  private readonly log: Logger;
  private readonly running = new Map<number, (result: boolean | Failure) => void>();
  private child: ChildProcess | undefined;
  private idle: Timer | undefined;
  private lastId = 0;
  private isClosed = false;

  constructor(start: Start, clock: Clock, log: Logger) {
    this.start = start;
    this.clock = clock;
    this.log = log;
  }

  /**
   * Resolves to false if the job has left out some bytes. Throws FailureError, also when the process dies.
   * @param stop cancels a conversion, which then throws the signal's reason
   */
  async run(job: Job, stop?: AbortSignal): Promise<boolean> {
    stop?.throwIfAborted();
    const id = ++this.lastId;
    const cancel = (): void => this.send({ id });
    stop?.addEventListener('abort', cancel);
    const result = await new Promise<boolean | Failure>((done) => {
      this.idle?.cancel();
      this.running.set(id, done);
      if (this.isClosed) this.end('the namenode stops');
      else if (this.child === undefined) this.launch();
      this.send({ id, job });
    });
    stop?.removeEventListener('abort', cancel);
    stop?.throwIfAborted();
    return orThrow(result);
  }

  /** Kills the process. The leader deletes the unfinished copy of a conversion later. */
  close(): void {
    this.isClosed = true;
    this.end('the namenode stops');
  }

  private launch(): void {
    const child = fork(PROGRAM, {
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
      execArgv: [],
      serialization: 'advanced',
    });
    const lost = (cause: string): void => {
      if (this.child !== child) return;
      this.log.error('the data process has failed; the next job starts another one', { cause });
      this.end(cause);
    };
    this.child = child;
    child.on('error', (error) => lost(error.message));
    child.on('exit', (code, signal) => lost(signal ?? `exit code ${code}`));
    child.on('message', (reply) => this.receive(reply as Reply));
    this.log.info('started the data process', { pid: child.pid });
    this.send(this.start);
  }

  /** A process that is not connected fails its jobs with its next event. */
  private send(message: Start | Request): void {
    if (this.child?.connected) this.child.send(message);
  }

  private receive(reply: Reply): void {
    if ('level' in reply) {
      this.log[reply.level](reply.message, reply.facts);
      return;
    }
    const { id, result } = reply;
    const done = this.running.get(id);
    done?.(typeof result === 'boolean' ? result : new Failure(result.code, result.message, result.subcode));
    if (!this.running.delete(id) || this.running.size > 0) return;
    this.idle = this.clock.setTimer(IDLE_MS, () => this.end('it was idle'));
  }

  private end(cause: string): void {
    this.idle?.cancel();
    this.child?.kill('SIGKILL');
    this.child = undefined;
    for (const done of this.running.values()) done(failure('IOException', `the data process has ended: ${cause}`));
    this.running.clear();
  }
}

/** A data process for the namenode at `rpcAddress` (host:port), which `lifecycle` closes. */
export function openDataProcess(
  config: Config,
  { user, clock, log }: NamenodeEnv,
  rpcAddress: string,
  lifecycle: Lifecycle,
): DataProcess {
  const dataProcess = new DataProcess(
    { settings: Object.fromEntries(config.withPrefix('')), user, rpcAddress },
    clock,
    log,
  );
  lifecycle.add('data process', () => dataProcess.close());
  return dataProcess;
}
