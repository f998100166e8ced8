import { assert } from '@rfs/base/assert';
import { LruCache } from '@rfs/base/collections';
import { BandwidthThrottler, type Clock } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import type { Network } from '@rfs/base/network';
import type { ThreadChannel } from '@rfs/base/threads';
import type { Tracer } from '@rfs/base/tracing';
import type { ClientSettings } from '@rfs/client/settings';
import type { TokenRevocations } from '@rfs/protocol/tokens';
import { isRevokedIn } from '@rfs/protocol/tokens';
import {
  connectInProcess,
  type DataConnection,
  type DataConnectionContext,
  OpenDataConnections,
  ReceiveSegmentPool,
  type TransferNetwork,
} from '@rfs/protocol/transfer';
import {
  createLocalJobRunner,
  type DiskSet,
  ReplicaChangeCounters,
  ReplicaFileCache,
  ReplicaReaderFactory,
} from '../store/index.js';
import {
  ActiveReplicaWrites,
  AdmittedConnections,
  type BandwidthLimits,
  BlockAccessControl,
  type BlockAccessSettings,
  BlockGroupReconstructor,
  copyReplicaToDatanodes,
  type DataTransferDeps,
  DomainSocketServer,
  FairShareScheduler,
  InProcessReads,
  type MainThreadCalls,
  RemoteBlockReaders,
  ReplicaPull,
  SilentSuccessorMonitor,
  type TransferCounters,
  type TransferLatencies,
  TransferServer,
  type TransferSettings,
  transferCountersForThread,
} from '../transfer/index.js';
import type { CrossWorkerLimits, MainToWorkerCalls, StateForWorkers, WorkerTaskOutcome } from './worker-calls.js';

/** How long a worker caches that an address belongs to a datanode of the cluster. */
const PEER_KNOWN_MS = 60_000;
const MAX_REMEMBERED_READERS = 1024;
const MAX_KNOWN_PEERS = 10_000;

export interface DataWorkerOptions {
  readonly main: ThreadChannel<MainThreadCalls>;
  /** The number of workers, and this worker's number, starting at 1. */
  readonly workers: number;
  readonly thread: number;
  readonly shared: CrossWorkerLimits;
  readonly clock: Clock;
  readonly network: TransferNetwork;
  readonly diskSet: DiskSet;
  readonly log: Logger;
  readonly tracer: Tracer | undefined;
  readonly latencies: TransferLatencies;
  readonly settings: TransferSettings;
  readonly access: BlockAccessSettings;
  readonly bandwidths: BandwidthLimits;
  /** For reading from other datanodes. */
  readonly client: ClientSettings;
  readonly clientNetwork: Network;
  /** The number of finalized replicas whose files all workers together may keep open. */
  readonly keptReplicas: number;
}

/** One worker's side of a datanode: everything that touches the contents of blocks. */
export class DataWorker {
  readonly context: DataConnectionContext;
  readonly admissions: AdmittedConnections;
  readonly dataPort: TransferServer;
  readonly domainSocket: DomainSocketServer;
  /** For clients within this thread. */
  readonly localReads: InProcessReads;
  readonly revocations: TokenRevocations = {
    covers: (user, issuedMs) => isRevokedIn(this.revokedAtMs, user, issuedMs),
  };
  /** Null until the handshake with a namenode has identified the block pool. */
  service: DataTransferDeps | null = null;
  private readonly options: DataWorkerOptions;
  private readonly counters: TransferCounters;
  private readonly access: BlockAccessControl;
  private readonly writes: ActiveReplicaWrites;
  private readonly tasks = new Map<number, AbortController>();
  /** Until when each address counts as that of a datanode, in monotonic ms. */
  private readonly peers = new LruCache<string, number>(MAX_KNOWN_PEERS);
  private revokedAtMs: StateForWorkers['revocations'] = new Map();
  private isWriterCheckFailing = false;
  private fileCache: ReplicaFileCache | undefined;

  constructor(options: DataWorkerOptions) {
    const { main, clock, network, settings } = options;
    const service = () => this.service;
    this.options = options;
    this.counters = transferCountersForThread(options.shared.counters, options.thread);
    this.access = new BlockAccessControl({ ...options.access, revocations: this.revocations }, clock, (...refusal) =>
      main.notify('refused', ...refusal),
    );
    this.writes = new ActiveReplicaWrites(main, options.diskSet);
    this.admissions = new AdmittedConnections(main, this.counters, clock);
    this.context = {
      clock,
      network,
      pool: new ReceiveSegmentPool(options.workers),
      connections: new OpenDataConnections<DataConnection>(clock),
    };
    this.dataPort = new TransferServer(this.context, settings, this.access, this.admissions, service);
    this.domainSocket = new DomainSocketServer(this.context, settings, this.admissions, service);
    this.localReads = new InProcessReads(
      service,
      () => connectInProcess(this.context, settings.readTimeoutMs, (socket) => this.dataPort.accept(socket)),
      options.workers,
    );
  }

  readonly calls: MainToWorkerCalls = {
    update: ({ disks, keys, revocations, isWriterCheckFailing, pool }) => {
      this.options.diskSet.follow(disks);
      for (const exported of keys) this.access.addKeys(exported);
      this.revokedAtMs = revocations;
      this.isWriterCheckFailing = isWriterCheckFailing;
      if (pool !== null) this.service ??= this.openPool(pool);
    },
    stopWrite: (write) => this.writes.stop(write),
    announceRestart: (isCertain) => this.writes.announceRestart(isCertain),
    dropSilent: (silent) => this.service?.successors.drop(silent),
    evict: (connection) => this.admissions.evict(connection),
    closePorts: () => this.dataPort.close(),
    runJob: (task, name, args, state) => {
      const throttle = state && this.throttleOf(state);
      const { files, backgroundFiles } = this.options.diskSet;
      return this.run(task, (signal) =>
        createLocalJobRunner(files, backgroundFiles)(name, args as never, { throttle, signal }),
      );
    },
    copy: (task, command) => this.run(task, (signal) => copyReplicaToDatanodes(this.ready, command, signal)),
    pull: (task, command) => {
      const pull = new ReplicaPull(this.ready, command);
      const ended = this.run(task, (signal) => {
        signal.addEventListener('abort', () => void pull.stop());
        return pull.run();
      });
      return outcomeOf(ended, pull.progress);
    },
    reconstruct: (task, command, { reading, writing }) => {
      const work = new BlockGroupReconstructor(this.ready, this.throttleOf(reading), this.throttleOf(writing));
      return outcomeOf(
        this.run(task, (signal) => work.run(command, signal)),
        work.progress,
      );
    },
    cancel: (task) => this.tasks.get(task)?.abort(new Error('the task was cancelled')),
  };

  /** Closes the idle files and connections. */
  close(): void {
    this.fileCache?.close();
    this.service?.internalBlocks.close();
  }

  private get ready(): DataTransferDeps {
    assert(this.service !== null, 'a worker has got work on replicas before it knows the block pool');
    return this.service;
  }

  private throttleOf(state: Float64Array): BandwidthThrottler {
    return new BandwidthThrottler(this.options.clock, state);
  }

  private async run<T>(task: number, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const cancelled = new AbortController();
    this.tasks.set(task, cancelled);
    try {
      return await work(cancelled.signal);
    } finally {
      this.tasks.delete(task);
    }
  }

  private openPool({
    poolId,
    datanodeUuid,
    dataPort,
    versions,
  }: NonNullable<StateForWorkers['pool']>): DataTransferDeps {
    const { options, context, counters, access } = this;
    const { main, clock, shared, log, tracer, settings, latencies } = options;
    const { files } = options.diskSet;
    this.fileCache = new ReplicaFileCache(
      clock,
      new ReplicaChangeCounters(versions),
      options.keptReplicas / options.workers,
    );
    const readers = new ReplicaReaderFactory(files, this.fileCache, {
      poolId,
      locate: (request) => main.call('locate', request),
      openFailed: (block, error) => main.call('openFailed', block, error),
      async serialized(blockId, action) {
        const lock = await main.call('lock', blockId);
        return action().finally(() => main.notify('unlock', lock));
      },
    });
    return {
      ...{ poolId, datanodeUuid, dataPort, main, files, readers, access, context, clock },
      ...{ log, tracer, settings, counters, latencies },
      writes: this.writes,
      disks: options.diskSet,
      successors: new SilentSuccessorMonitor(clock, log),
      balancing: this.throttleOf(shared.balancing),
      shares: new FairShareScheduler(clock, context.network, options.bandwidths, shared.traffic),
      readsWholeBlocks: new LruCache(MAX_REMEMBERED_READERS),
      internalBlocks: new RemoteBlockReaders(options.client, clock, options.clientNetwork, () =>
        access.newEncryptionKey(poolId),
      ),
      isPeer: (host, port) => this.isPeer(host, port),
      isWriterCheckFailing: () => this.isWriterCheckFailing,
    };
  }

  private async isPeer(host: string, port: number): Promise<boolean> {
    const { main, clock } = this.options;
    const address = `${host}:${port}`;
    if (clock.monotonicMs() < (this.peers.get(address) ?? 0)) return true;
    const isPeer = await main.call('isPeer', host, port);
    if (isPeer) this.peers.set(address, clock.monotonicMs() + PEER_KNOWN_MS);
    return isPeer;
  }
}

function outcomeOf<Progress>(ended: Promise<void>, progress: Progress): Promise<WorkerTaskOutcome<Progress>> {
  return ended.then(
    () => ({ progress }),
    ({ name, message }: Error) => ({ progress, failure: { name, message } }),
  );
}
