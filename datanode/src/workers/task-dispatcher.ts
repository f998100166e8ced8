import { ChannelClosed, type PoolWorker, type ThreadChannel, type WorkerPool } from '@rfs/base/threads';
import type { ReplicaJobRunner } from '../store/index.js';
import type { MainToWorkerCalls } from './worker-calls.js';

export type WorkerHandle = PoolWorker<MainToWorkerCalls>;

/** Dispatches the tasks of the main thread to the worker with the fewest tasks and connections. */
export class WorkerTaskDispatcher {
  private readonly choose: WorkerPool<object, MainToWorkerCalls>['choose'];
  private readonly taskCounts = new WeakMap<WorkerHandle, number>();
  private lastTask = 0;

  constructor(choose: WorkerTaskDispatcher['choose']) {
    this.choose = choose;
  }

  readonly runJob: ReplicaJobRunner = (name, args, { throttle, signal } = {}) =>
    this.run((channel, task) => channel.call('runJob', task, name, args, throttle?.state), signal) as never;

  /**
   * Runs a task. If its worker is lost, rejects with ChannelClosed, but only when that worker cannot change a file any more.
   * @param signal cancels the task
   */
  async run<T>(
    start: (channel: ThreadChannel<MainToWorkerCalls>, task: number) => Promise<T>,
    signal?: AbortSignal,
  ): Promise<T> {
    signal?.throwIfAborted();
    const worker = this.choose((each) => each.connectionCount + (this.taskCounts.get(each) ?? 0));
    if (worker === undefined) throw new ChannelClosed('no worker is running');
    const task = ++this.lastTask;
    const cancel = (): void => worker.channel.notify('cancel', task);
    signal?.addEventListener('abort', cancel);
    this.count(worker, 1);
    try {
      return await start(worker.channel, task);
    } catch (error) {
      if (error instanceof ChannelClosed) await worker.exited;
      throw error;
    } finally {
      this.count(worker, -1);
      signal?.removeEventListener('abort', cancel);
    }
  }

  private count(worker: WorkerHandle, change: number): void {
    this.taskCounts.set(worker, (this.taskCounts.get(worker) ?? 0) + change);
  }
}
