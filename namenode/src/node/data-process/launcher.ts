import type { Config } from '@rfs/base/config';
import type { Clock, Timer } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import type { Lifecycle } from '@rfs/base/lifecycle';
import type { Logger } from '@rfs/base/log';
import type { ChildThreadOrProcess } from '@rfs/base/threads';
import { ChannelClosed, startProcess } from '@rfs/base/threads';
import type { LostFoundPlan } from '@rfs/client/repair';
import { refusalError } from '@rfs/protocol/exceptions';
import type { NamenodeEnv } from '../../environment/index.js';
import type { DataProcessJob, DataProcessMethods, DataProcessStartOptions } from './messages.js';

/** The entry point of the data process. The build places it next to this module, whether bundled or not. */
const PROGRAM = new URL('./data-process.js', import.meta.url);
/** The process exits after being idle for this long. */
const IDLE_MS = 10_000;

/**
 * Runs a namenode's work on file bytes in a child process, which is an ordinary client: the conversions of tiering rules,
 * and the reads and copies of fsck. The process starts with the first job, and again after it has died.
 */
export class DataProcessLauncher {
  private readonly start: DataProcessStartOptions;
  private readonly clock: Clock;
  private readonly log: Logger;
  private runningCount = 0;
  private child: ChildThreadOrProcess<DataProcessMethods> | undefined;
  private idle: Timer | undefined;
  private lastId = 0;
  private isClosed = false;

  constructor(start: DataProcessStartOptions, clock: Clock, log: Logger) {
    this.start = start;
    this.clock = clock;
    this.log = log;
  }

  /**
   * Only a rescue has a result. Throws FailureError, also when the process dies.
   * @param stop cancels a conversion, which then throws the signal's reason
   */
  async run(job: DataProcessJob, stop?: AbortSignal): Promise<LostFoundPlan | undefined> {
    stop?.throwIfAborted();
    if (this.isClosed) throw exitError('the namenode is stopping');
    this.idle?.cancel();
    this.child ??= this.launch();
    const { channel } = this.child;
    const id = ++this.lastId;
    const cancel = (): void => channel.notify('cancel', id);
    stop?.addEventListener('abort', cancel);
    this.runningCount++;
    const result = await channel.call('run', id, job).catch((error: Error) => error);
    if (--this.runningCount === 0 && this.child)
      this.idle = this.clock.setTimer(IDLE_MS, () => this.end('it was idle'));
    stop?.removeEventListener('abort', cancel);
    stop?.throwIfAborted();
    if (!(result instanceof Error)) return result;
    if (result instanceof ChannelClosed) throw exitError(result.message);
    throw result instanceof FailureError ? result : refusalError('IOException', String(result));
  }

  /** Kills the process. The leader deletes the unfinished copy of a conversion later. */
  close(): void {
    this.isClosed = true;
    this.end('the namenode is stopping');
  }

  private launch(): ChildThreadOrProcess<DataProcessMethods> {
    const child = startProcess<DataProcessMethods>(PROGRAM, this.log);
    void child.exited.then((cause) => {
      if (this.child !== child) return;
      this.log.error('the data process failed; the next job starts a new one', { cause });
      this.end(cause);
    });
    this.log.info('started the data process', { pid: child.pid });
    child.channel.notify('start', this.start);
    return child;
  }

  private end(cause: string): void {
    this.idle?.cancel();
    this.child?.channel.close(cause);
    this.child?.kill();
    this.child = undefined;
  }
}

function exitError(cause: string): FailureError {
  return refusalError('IOException', `the data process exited: ${cause}`);
}

/** A data process for the namenode at `rpcAddress` (host:port), which `lifecycle` closes. */
export function openDataProcess(
  config: Config,
  { user, clock, log }: NamenodeEnv,
  rpcAddress: string,
  lifecycle: Lifecycle,
): DataProcessLauncher {
  const dataProcess = new DataProcessLauncher(
    { settings: Object.fromEntries(config.withPrefix('')), user, rpcAddress },
    clock,
    log,
  );
  lifecycle.add('data process', () => dataProcess.close());
  return dataProcess;
}
