import type { Address } from '@rfs/base/config';
import { Lifecycle } from '@rfs/base/lifecycle';
import { Metrics } from '@rfs/base/metrics';
import type { ListeningPort } from '@rfs/base/network';
import { type PoolWorker, ThreadChannel } from '@rfs/base/threads';
import {
  DATA_CONNECTION_KIND,
  type DatanodeMainCalls,
  type DatanodePlatform,
  type DatanodeWorkerCalls,
  type DatanodeWorkers,
  openDataWorker,
  type WorkerData,
} from '@rfs/datanode/node';
import type { DataWorker } from '@rfs/datanode/workers';
import { NodeTransferSocket, type TransferNetwork, transferNetworkOver } from '@rfs/protocol/transfer';
import { InvariantViolation } from '../../world/invariant.js';
import type { SimProcess } from '../../world/process.js';
import type { SimFileCalls } from './file-calls.js';
import type { SimThreadNetwork } from './sockets.js';
import type { TcpEnd } from './tcp.js';

/** The longest time that a message between threads takes. */
const MESSAGE_MS = 3;
const CLOSE_TIMEOUT_MS = 5000;

/** A thread of a datanode, with its view of the operating system. */
export interface SimThread {
  readonly process: SimProcess;
  readonly network: SimThreadNetwork;
  readonly calls: SimFileCalls;
}

type PoolOptions = Parameters<DatanodePlatform['startWorkers']>[0];
type Port = ConstructorParameters<typeof ThreadChannel>[0];

/** The workers of a datanode. They serve the data port, but neither HTTP nor the domain socket. */
export class SimWorkerPool implements DatanodeWorkers {
  readonly hangs = false;
  /** Least recently chosen first. */
  workers: SimWorker[] = [];
  private readonly options: PoolOptions;
  private readonly main: SimThread;
  private readonly newThread: () => SimThread;

  constructor(options: PoolOptions, main: SimThread, newThread: () => SimThread) {
    this.options = options;
    this.main = main;
    this.newThread = newThread;
  }

  async start(): Promise<this> {
    await Promise.all(Array.from({ length: this.options.count }, (_, index) => this.spawn(index)));
    return this;
  }

  choose(loadOf = (worker: PoolWorker<DatanodeWorkerCalls>) => worker.connectionCount): SimWorker | undefined {
    const [best] = this.workers.toSorted((a, b) => loadOf(a) - loadOf(b));
    if (best !== undefined) this.workers = [...this.workers.filter((other) => other !== best), best];
    return best;
  }

  async listen({ port }: Address, kind: string): Promise<ListeningPort> {
    const { network } = this.main;
    return network.listenForEnds(port, (end) => {
      const worker = kind === DATA_CONNECTION_KIND ? this.choose() : undefined;
      network.ends.delete(end);
      if (worker === undefined) end.close();
      else worker.accept(end);
    });
  }

  handOver(): never {
    throw new InvariantViolation('exception', 'a simulated datanode has no domain socket');
  }

  async close(): Promise<void> {
    for (const worker of this.workers.splice(0)) await worker.close();
  }

  /** A worker dies, and is replaced. */
  lose(worker: SimWorker): void {
    if (!this.workers.includes(worker)) return;
    this.workers = this.workers.filter((other) => other !== worker);
    worker.terminate();
    this.options.onLost?.(worker);
    void this.spawn(worker.index);
  }

  private spawn(index: number): Promise<unknown> {
    const worker = new SimWorker(this.options, index, this.main, this.newThread());
    this.workers.push(worker);
    return worker.started;
  }
}

class SimWorker implements PoolWorker<DatanodeWorkerCalls> {
  readonly index: number;
  readonly channel: ThreadChannel<DatanodeWorkerCalls>;
  readonly exited: Promise<void>;
  readonly started: Promise<DataWorker>;
  private readonly thread: SimThread;
  private readonly lifecycle: Lifecycle;
  private markExited!: () => void;

  constructor(options: PoolOptions, index: number, main: SimThread, thread: SimThread) {
    const { count, config, log, errors } = options;
    const { process: clock, network, calls } = thread;
    const [mainPort, workerPort] = portsBetween(main, thread);
    this.index = index;
    this.thread = thread;
    this.channel = new ThreadChannel(mainPort, errors, main.process);
    this.exited = new Promise((resolve) => {
      this.markExited = resolve;
    });
    this.channel.serve(options.calls(this));
    this.lifecycle = new Lifecycle(clock, log, CLOSE_TIMEOUT_MS);
    const toMain = new ThreadChannel<DatanodeMainCalls>(workerPort, errors, clock);
    const data = structuredClone(options.data?.(index)) as WorkerData;
    const transferNetwork = { ...transferNetworkOver(network), deadline: deadlinesOn(clock) };
    this.started = openDataWorker(
      { index, count, config, log, data, main: toMain, lifecycle: this.lifecycle, metrics: new Metrics() },
      { clock, network, transferNetwork, diskCalls: { calls, fileCalls: calls } },
    ).then((worker) => {
      toMain.serve(worker.calls, { closeHttp: () => undefined });
      return worker;
    });
  }

  get connectionCount(): number {
    return this.thread.network.ends.size;
  }

  accept(end: TcpEnd): void {
    const { process, network } = this.thread;
    const open = (options = {}) => network.open(end, { allowHalfOpen: true, ...options });
    network.ends.add(end);
    void this.started.then(({ dataPort }) =>
      process.setTimer(0, () => NodeTransferSocket.over({ open }, (socket) => dataPort.accept(socket))),
    );
  }

  async close(): Promise<void> {
    await this.lifecycle.close();
    this.terminate();
  }

  terminate(): void {
    this.channel.close(`worker ${this.index} has exited`);
    this.thread.process.end();
    this.markExited();
  }
}

/** Both ends of a channel. Messages are cloned, and arrive in order after a random time. */
function portsBetween(...threads: [SimThread, SimThread]): [Port, Port] {
  const listeners: Parameters<Port['on']>[1][] = [];
  const portOf = (side: number): Port => {
    const { process, network } = threads[1 - side]!;
    const queue: Parameters<Port['postMessage']>[0][] = [];
    return {
      on: (_event, listener) => {
        listeners[side] = listener;
      },
      postMessage(batch, transfer = []) {
        queue.push(structuredClone(batch, { transfer: [...transfer] }));
        process.setTimer(MESSAGE_MS * (network.random.below(1024) / 1024) ** 4, () =>
          listeners[1 - side]!(queue.shift()!),
        );
      },
    };
  };
  return [portOf(0), portOf(1)];
}

function deadlinesOn(clock: SimProcess): TransferNetwork['deadline'] {
  return (delayMs, action) => {
    let timer = clock.setTimer(delayMs, action);
    const renew = (): void => {
      timer.cancel();
      timer = clock.setTimer(delayMs, action);
    };
    return { renew, cancel: () => timer.cancel() };
  };
}
