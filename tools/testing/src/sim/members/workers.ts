import type { Random } from '@rfs/base/env';
import type { Services } from '@rfs/namenode/node';
import { type StoreViews, verifiedStoreSnapshot } from '@rfs/namenode/store';
import { WORKER_METHODS, type WorkerHub, type WorkerMethod } from '@rfs/namenode/workers';
import { type TestThread, TestWorker } from '@rfs/namenode/workers/worker.fixture';
import type { CallContext, ClientMethod, ReplySink } from '@rfs/protocol/service';
import { SIM_BLOCK_TOKENS } from '../settings.js';
import { SimProcess } from '../world/process.js';
import type { SimWorkerThread, SimWorld } from '../world/types.js';
import type { HashedMemoryStore } from './hashed-store.js';

const MAX_FLUSH_INTERVAL_MS = 6000;
const MAX_FLUSH_MS = 300;
const RESTART_MS = 500;
/** Most messages between threads arrive at once, and one in this many takes up to `MAX_DELAY_MS`. */
const DELAYED_ONE_IN = 10;
const MAX_DELAY_MS = 60;
/** How many directories the workers keep in memory. This must not affect any result. */
const CACHED_DIRECTORIES = [1 << 16, 2];

/** The worker threads of a simulated namenode. Each can be paused or killed by itself, and stops with its process. */
export class SimNamenodeWorkers {
  readonly running: SimWorkerThread[] = [];
  onStart = (_started: SimWorkerThread): void => undefined;
  private readonly world: SimWorld;
  private readonly process: SimProcess;
  private readonly services: Services;
  private readonly store: HashedMemoryStore;
  private readonly random: Random;
  private readonly hub: WorkerHub;
  /** What the file of each store has. A store that was replaced keeps its last state. */
  private readonly durable = new Map<string, HashedMemoryStore>();

  constructor(world: SimWorld, process: SimProcess, services: Services, store: HashedMemoryStore, random: Random) {
    this.world = world;
    this.process = process;
    this.services = services;
    this.store = store;
    this.random = random;
    const flush = () => void process.setTimer(random.below(MAX_FLUSH_MS), () => this.flush());
    this.hub = services.openWorkerHub({ location: () => this.location, flush }, () => {});
    this.flushRegularly();
    for (let index = 0; index < world.plan.workers; index++) this.start(index);
  }

  /** Gives a call to a worker if workers serve its method. Otherwise, or if the worker relays it, calls `relay`. */
  call(
    method: ClientMethod,
    request: unknown,
    context: CallContext,
    sink: ReplySink<unknown>,
    relay: () => void,
  ): void {
    if (!WORKER_METHODS.includes(method as WorkerMethod)) {
      relay();
      return;
    }
    const { thread, worker } = this.running[this.random.below(this.running.length)]!;
    const counted: ReplySink<unknown> = {
      reply: (response, stateId) => {
        this.world.workerReads++;
        sink.reply(response, stateId);
      },
      fail: sink.fail,
    };
    thread.run(() => worker.call(method as WorkerMethod, request, context, counted, relay));
  }

  /** The calls of the worker are lost, as its connections are. */
  kill(): void {
    const index = this.random.below(this.running.length);
    const { thread, worker } = this.running[index]!;
    if (thread.hasEnded) return;
    thread.end();
    this.process.run(() => {
      worker.link.close();
      this.process.setTimer(RESTART_MS, () => this.start(index));
    });
  }

  pause(forMs: number): void {
    const { thread } = this.running[this.random.below(this.running.length)]!;
    thread.pause();
    this.world.scheduler.after(forMs, () => thread.resume(this.random));
  }

  private get location(): string {
    return String(this.services.machine.replacementCount);
  }

  private flush(): void {
    this.durable.set(this.location, this.store.image());
  }

  private flushRegularly(): void {
    this.flush();
    this.process.setTimer(this.random.below(MAX_FLUSH_INTERVAL_MS), () => this.flushRegularly());
  }

  private openViews(location: string): StoreViews {
    const open = () => {
      const rows = this.durable.get(location)?.snapshot();
      return rows && verifiedStoreSnapshot(rows);
    };
    return { open, close: () => {} };
  }

  private start(index: number): void {
    const { process, services, world } = this;
    const thread = new SimProcess(
      world.scheduler,
      { rate: 1, wallMs: process.nowMs() - world.scheduler.nowMs },
      (work) => process.run(() => thread.hasEnded || work()),
    );
    process.whenEnded(() => thread.end());
    const worker = new TestWorker(this.hub, this.sideOf(process, thread), this.sideOf(thread, thread), {
      openViews: (location) => this.openViews(location),
      maxDirectories: CACHED_DIRECTORIES[index % CACHED_DIRECTORIES.length]!,
      release: services.machine.release,
      config: services.clients.config,
      callQueue: services.routing.callQueue.settings,
      blockTokens: world.plan.dataPath?.hasBlockTokens ? SIM_BLOCK_TOKENS : undefined,
      audit: undefined,
      auditsDecisions: false,
    });
    this.running[index] = { thread, worker };
    this.onStart(this.running[index]);
  }

  /** Messages are delayed, but keep their order, also while a thread is paused. None arrives after the worker has ended. */
  private sideOf(receiver: SimProcess, worker: SimProcess): TestThread {
    const { random } = this;
    const { scheduler } = this.world;
    const messages: (() => void)[] = [];
    return {
      clock: receiver,
      defer: (action) => void scheduler.after(0, () => receiver.run(action)),
      deliver: (receive) => {
        messages.push(receive);
        const delayMs = random.below(DELAYED_ONE_IN) === 0 ? random.below(MAX_DELAY_MS) : 0;
        scheduler.after(delayMs, () => receiver.run(() => worker.hasEnded || messages.shift()!()));
      },
    };
  }
}
