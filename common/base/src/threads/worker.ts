import { type OnReadOpts, Socket } from 'node:net';
import { type MessagePort, parentPort, workerData } from 'node:worker_threads';
import { assert } from '../assert/index.js';
import { type Config, configFromSnapshot, type OptionTable } from '../config/index.js';
import { acceptedConnections } from '../connections/index.js';
import { Lifecycle } from '../lifecycle/index.js';
import type { LogFields, Logger } from '../log/index.js';
import { eventLoopBusyMs, Metrics } from '../metrics/index.js';
import { descriptorCalls, destroyOnDeadPeer } from '../network/index.js';
import { addon, systemClock } from '../system/index.js';
import { AcceptTurn } from './accept-turn.js';
import { PortAcceptor } from './acceptor.js';
import { ThreadChannel } from './channel.js';
import type { ErrorClassesByName } from './errors.js';
import { forwardingLogger, WorkerConnectionCounter } from './forwarding.js';
import {
  type PoolToWorkerCalls,
  type PoolWorkerData,
  WORKER_CONNECTION_COUNT_SLOT,
  WORKER_DESCRIPTOR_OWNER_SLOT,
  WORKER_HEARTBEAT_COUNT_SLOT,
  WORKER_STOPPING_SLOT,
  WORKER_THREAD_ID_SLOT,
  type WorkerToPoolCalls,
} from './protocol.js';
import { systemThreadId } from './scheduling.js';

/** What a worker gets from its pool. */
export interface WorkerContext<MainCalls, Data> {
  /** From 0 to `count` - 1. A replacement has the index of the worker that it replaces. */
  readonly index: number;
  readonly count: number;
  readonly data: Data;
  readonly main: ThreadChannel<MainCalls>;
  /** Follows the reconfigurations of the main thread. */
  readonly config: Config;
  readonly log: Logger;
  /** The main thread shows the sum over all threads, also for gauges. */
  readonly metrics: Metrics;
  /** Closed when the pool closes. The thread is terminated afterwards. */
  readonly lifecycle: Lifecycle;
  /** Adds what `read` returns to each line of the log, such as the id of the current trace. */
  addLogFacts(read: () => LogFields): void;
  /**
   * Never returns if the thread is about to be terminated. Call it before native code that aborts the process if its
   * thread is terminated there, and set `WorkerPoolOptions.parkingMs`.
   */
  parkIfStopping(): void;
}

/** A connection that the main thread has accepted. Nothing was read from it. */
export interface HandedOffConnection {
  /** Names the port, as in `WorkerPool.listen`. */
  readonly kind: string;
  /** Makes the socket, by default with `allowHalfOpen`. `accept` must call this once, before it returns. */
  open(options?: {
    readonly onread?: OnReadOpts;
    readonly pauseOnCreate?: boolean;
    readonly allowHalfOpen?: boolean;
  }): Socket;
}

export interface WorkerService<WorkerCalls> {
  /** What the main thread may call. */
  readonly calls: WorkerCalls;
  accept(connection: HandedOffConnection): void;
  /**
   * Gets a connection that this worker has accepted itself (see `WorkerPool.listen`), with TCP_NODELAY set. The service
   * closes it with the addon's `closeSocket`, and then calls `onClosed`.
   */
  acceptDescriptor?(descriptor: number, onClosed: () => void): void;
}

/**
 * The entry point of a pool's thread. What the main thread sends waits until `start` has returned. An uncaught error
 * terminates the thread, and the pool replaces it.
 * @param known the settings that the worker reads, and the classes of errors as in the pool's options
 * @param start what it throws is thrown by `WorkerPool.start`
 */
export async function runWorker<MainCalls, WorkerCalls extends object, Data = undefined>(
  known: { readonly options: OptionTable; readonly errors?: ErrorClassesByName },
  start: (context: WorkerContext<MainCalls, Data>) => WorkerService<WorkerCalls> | Promise<WorkerService<WorkerCalls>>,
): Promise<void> {
  const { index, count, counters, ...given } = workerData as PoolWorkerData;
  const pool = new ThreadChannel<WorkerToPoolCalls>(parentPort as MessagePort, known.errors);
  Atomics.store(counters, WORKER_THREAD_ID_SLOT, systemThreadId());
  Atomics.store(counters, WORKER_DESCRIPTOR_OWNER_SLOT, addon?.descriptorOwner ?? 0);
  setInterval(() => Atomics.add(counters, WORKER_HEARTBEAT_COUNT_SLOT, 1), given.heartbeatMs);
  let readFacts = (): LogFields => ({});
  const log = forwardingLogger(pool, given.logs, () => readFacts());
  const connections = new WorkerConnectionCounter(pool, systemClock);
  acceptedConnections.forwardTo(connections);
  const metrics = new Metrics();
  const busy = metrics.counters(
    'rfs_worker_busy_seconds_total',
    'Time in which a worker thread was not idle',
    'worker',
  );
  const lifecycle = new Lifecycle(systemClock, log, given.closeTimeoutMs);
  try {
    const config = configFromSnapshot(known.options, given.config);
    const service = await start({
      ...{ index, count, config, log, metrics, lifecycle },
      data: given.data as Data,
      main: pool as ThreadChannel<unknown> as ThreadChannel<MainCalls>,
      addLogFacts: (read) => {
        readFacts = read;
      },
      parkIfStopping: () => {
        if (Atomics.load(counters, WORKER_STOPPING_SLOT) === 1) Atomics.wait(counters, WORKER_STOPPING_SLOT, 1);
      },
    });
    const own: PoolToWorkerCalls = {
      'pool.accept': (id, fd, kind) => {
        Atomics.add(counters, WORKER_CONNECTION_COUNT_SLOT, 1);
        const open: HandedOffConnection['open'] = (options) =>
          destroyOnDeadPeer(new Socket({ fd, allowHalfOpen: true, ...options })).once('close', () =>
            pool.notifyLater('pool.closed', id),
          );
        service.accept({ kind, open });
      },
      'pool.listen': (descriptors) => {
        const accept = service.acceptDescriptor?.bind(service);
        assert(accept !== undefined && descriptorCalls !== undefined, 'this worker cannot accept connections itself');
        const turn = new AcceptTurn(given.turn, index, systemClock);
        new PortAcceptor(descriptors, { calls: descriptorCalls, turn, clock: systemClock, log, accept }).start();
      },
      'pool.evict': (id) => connections.evict(id),
      'pool.adopt': (key, newer) => config.adopt(key, configFromSnapshot(known.options, newer)),
      'pool.metrics': () => {
        // The main thread has the metrics of connections.
        connections.flush();
        busy.of(String(index)).count = eventLoopBusyMs() / 1000;
        return metrics.text();
      },
      'pool.close': async () => void (await lifecycle.close()),
    };
    pool.notify('pool.started');
    queueMicrotask(() => pool.serve(own, service.calls));
  } catch (error) {
    pool.notify('pool.started', error);
  }
}
