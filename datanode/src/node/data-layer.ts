import { once } from 'node:events';
import { assert } from '@rfs/base/assert';
import { type Address, datanodeOptions as options } from '@rfs/base/config';
import { BandwidthThrottler } from '@rfs/base/env';
import { type SlowOperation, SlowOperationLog } from '@rfs/base/slow-operations';
import type { RfsSilentDatanodeProto } from '@rfs/protocol/messages';
import type { ReplicaCache } from '../cache/index.js';
import { diskBalancerSettings } from '../disk-balancer/index.js';
import { BlockPoolService, type DatanodeIdentity, KnownDatanodeAddresses } from '../namenodes/index.js';
import { scanSettings } from '../scanner/index.js';
import { type NamespaceIdentity, type ReplicaStore, type SlowDisk, saveReplicaMaps } from '../store/index.js';
import {
  newSharedCounterMemory,
  newTrafficThrottles,
  PeerLatencies,
  ShortCircuitRegistry,
  slowPeerLimits,
  type TransferCounters,
  transferCountersForThread,
  transferSettings,
} from '../transfer/index.js';
import {
  ConnectionLimits,
  CROSS_THREAD_ERROR_CLASSES,
  type CrossWorkerLimits,
  createMainThreadHandlers,
  type MainThreadServices,
  type StateForWorkers,
  WorkerTaskDispatcher,
} from '../workers/index.js';
import { ClientWriterChecks } from '../writer-checks/index.js';
import type { DatanodeBaseServices } from './base-services.js';
import { newWorkerHistogramMemory } from './metrics/latencies.js';
import {
  publishDiskBalancerMetrics,
  publishFederatedReportMetrics,
  publishMetrics,
  publishReconstructionMetrics,
  publishReplicaPullMetrics,
  publishVolumeMetrics,
} from './metrics/metrics.js';
import { publishScanMetrics } from './metrics/scan-metrics.js';
import { openShortCircuitListener, publishShortCircuitMetrics } from './ports/short-circuit.js';
import { createVolumeChoosingPolicy, reconstructionSettings, workerCount } from './settings.js';
import { BlockPool } from './storage/block-pool.js';
import { openReplicaCache } from './storage/cache.js';
import type { Disks } from './storage/disks.js';
import { createBlockRecoveryHandler } from './storage/recoveries.js';
import {
  DATA_CONNECTION_KIND,
  type DatanodeWorkers,
  DOMAIN_SOCKET_CONNECTION_KIND,
  type MainHttpServices,
  type WorkerData,
} from './worker/worker-data.js';

/** The replicas of a datanode, and the workers that transfer their data. */
export class DataLayer {
  readonly counters: TransferCounters;
  /** Limits the bytes that the balancer moves. */
  readonly balancing: BandwidthThrottler;
  readonly namenodes: BlockPoolService;
  /** The write latencies of other datanodes. */
  readonly peers: PeerLatencies;
  readonly cache: ReplicaCache;
  readonly slowTransfers: SlowOperationLog;
  /** Null until the handshake with a namenode has identified the block pool. */
  pool: BlockPool | null = null;
  /** Set by `listen`. */
  threads!: DatanodeWorkers;
  private readonly base: DatanodeBaseServices;
  private readonly disks: Disks;
  private readonly slots: ShortCircuitRegistry;
  private readonly shared: CrossWorkerLimits;
  private readonly writers: ClientWriterChecks;
  /** The IP address or wildcard on which the data port listens. `listen` sets this field and `dataPort`. */
  dataHost = '';
  private dataPort = 0;
  /** From the latest heartbeat response of an active namenode. */
  private silent: readonly RfsSilentDatanodeProto[] = [];

  /** @param address is called only after all ports are open */
  constructor(base: DatanodeBaseServices, disks: Disks, address: () => DatanodeIdentity) {
    const { config, env, access } = base;
    const { clock } = env;
    this.base = base;
    this.disks = disks;
    this.slowTransfers = new SlowOperationLog(clock, env.log);
    this.peers = new PeerLatencies(config.live(slowPeerLimits));
    this.balancing = new BandwidthThrottler(clock, config.get(options.balanceBandwidth));
    this.shared = {
      counters: newSharedCounterMemory(workerCount(config)),
      balancing: this.balancing.state,
      traffic: newTrafficThrottles(clock),
    };
    this.counters = transferCountersForThread(this.shared.counters, 0);
    this.slots = new ShortCircuitRegistry(env.random.fork('segments'));
    this.cache = openReplicaCache(base, this.slots);
    this.writers = new ClientWriterChecks({
      clock,
      store: () => this.service.store,
      namenodes: (block) => this.namenodes.callersFor(block),
      onFailingChanged: () => this.updateWorkers(),
    });
    this.namenodes = new BlockPoolService({
      log: env.log,
      nowMs: () => clock.monotonicMs(),
      storedClusterId: disks.directories.clusterId,
      address,
      open: (namespace, acceptsUnverified) => this.openPool(namespace, acceptsUnverified),
      addKeys: (keys) => {
        access.addKeys(keys);
        this.updateWorkers();
      },
      execute: (...command) => this.pool?.commands.execute(...command),
      followTrial: (isFinalized) => this.pool?.trashEmptier.follow(isFinalized),
      isPendingDeletion: (blockId, generationStamp) =>
        this.pool?.deletions.isPending(blockId, generationStamp) ?? false,
      verify: (block) => this.pool?.scanners.verify(block),
      onSilentDatanodes: (silent) => {
        this.silent = silent;
        if (silent.length > 0) for (const { channel } of this.threads.workers) channel.notify('dropSilent', silent);
      },
      fatal: env.fatal,
    });
    this.publishMetrics();
  }

  /** The disks that are much slower than the others, slowest first. */
  get slowDisks(): SlowDisk[] {
    return this.disks.slowDisks.findSlow(this.pool?.store.volumes ?? []);
  }

  /** Starts the workers, and opens the data port and the domain socket. Resolves to the address of the data port. */
  async listen(http: MainHttpServices): Promise<Address> {
    const { config, env, lifecycle, storageLifecycle, revocations } = this.base;
    const threads = await lifecycle.open(
      'workers',
      () => this.startWorkers(http),
      (opened) => opened.close(),
    );
    this.threads = threads;
    env.mayHang(() => this.disks.diskSet.isStuck || threads.hangs);
    this.disks.diskSet.onDiskAdded = () => this.updateWorkers();
    if (revocations !== undefined) revocations.onChange = () => this.updateWorkers();
    this.updateWorkers();
    storageLifecycle.add('replica store', () => this.pool?.store.close());
    lifecycle.add('replicas', () => this.pool?.stop());
    lifecycle.add('transfers', async () => {
      await Promise.allSettled(threads.workers.map(({ channel }) => channel.call('closePorts')));
    });
    const address = config.get(options.dataAddress);
    const { host, port } = await lifecycle.open(
      'data port',
      () => threads.listen(address, DATA_CONNECTION_KIND, 'workers'),
      (opened) => opened.close(),
    );
    this.dataHost = host;
    this.dataPort = port;
    await openShortCircuitListener(
      config,
      (socket) => threads.handOver(socket, DOMAIN_SOCKET_CONNECTION_KIND),
      port,
      lifecycle,
      env.log,
    );
    return { host: address.host, port };
  }

  /** Sends the restart ack to idle writers, or to all if this datanode is certain to return. */
  announceRestart(isCertain: boolean): void {
    for (const { channel } of this.threads.workers) channel.notify('announceRestart', isCertain);
  }

  /**
   * Saves the replica maps for the next start, and logs the outcome. Call it only after all services have stopped in order.
   * @param timeoutMs the time after which it gives up, even if a disk hangs
   */
  async saveReplicaMaps(timeoutMs: number): Promise<void> {
    const { clock, log } = this.base.env;
    const store = this.pool?.store;
    if (store === undefined) return;
    const beganMs = clock.monotonicMs();
    const timeout = new AbortController();
    const timer = clock.setTimer(timeoutMs, () => timeout.abort());
    const timedOut = once(timeout.signal, 'abort').then(() => timeout.signal.throwIfAborted());
    try {
      if (this.disks.diskSet.isStuck || this.threads.hangs) throw new Error('a disk call has not returned');
      // The writes of a worker end only after its thread has exited.
      await Promise.race([timedOut, store.stop().then(() => saveReplicaMaps(store, timeout.signal))]);
      const tookMs = Math.round(clock.monotonicMs() - beganMs);
      log.info('saved the replica maps', { replicas: store.finalizedCount, tookMs });
    } catch (error) {
      const reason = timeout.signal.aborted ? 'the volumes could not be synced in time' : (error as Error).message;
      log.warn('the replica maps were not saved, so the next start scans all volumes', { reason });
    } finally {
      timer.cancel();
    }
  }

  private startWorkers(http: MainHttpServices): Promise<DatanodeWorkers> {
    const { config, env, metrics, latencies, access } = this.base;
    const { clock, log, threads } = env;
    const count = workerCount(config);
    const shards = Array.from({ length: count }, () => newWorkerHistogramMemory(latencies));
    const datanodes = new KnownDatanodeAddresses(() => this.namenodes.namenodes, clock, log);
    const { writers } = this;
    this.base.lifecycle.add('writer checks', () => writers.stop());
    const deps = {
      writers,
      pool: () => this.service,
      limits: new ConnectionLimits(config.live(transferSettings), this.slots, this.counters),
      peers: this.peers,
      isPeer: (host: string, port: number) => datanodes.has(host, port),
      refused: access.refused,
      slow: (transfer: SlowOperation) => this.slowTransfers.record(transfer),
    };
    return env.platform.startWorkers({
      ...{ count, config, clock, log, metrics },
      entry: new URL('./datanode-worker.js', import.meta.url),
      errors: CROSS_THREAD_ERROR_CLASSES,
      data: (index): WorkerData => ({
        shared: this.shared,
        state: this.workerState(),
        latencies: shards[index]!,
        threads,
        http: http.data,
      }),
      calls: (worker) => ({ ...createMainThreadHandlers(deps, worker), ...http.calls }),
    });
  }

  private get service(): MainThreadServices {
    assert(this.pool !== null, 'a worker asks about replicas before the block pool is open');
    return this.pool.service;
  }

  private workerState(): StateForWorkers {
    const { access, revocations } = this.base;
    const {
      diskSet,
      directories: { datanodeUuid },
    } = this.disks;
    const { pool, dataPort } = this;
    return {
      disks: diskSet.shared,
      keys: access.knownKeys,
      revocations: revocations?.revokedAtMs ?? new Map(),
      isWriterCheckFailing: this.writers.isFailing,
      pool: pool && { poolId: pool.store.poolId, versions: pool.store.versions.cells, datanodeUuid, dataPort },
    };
  }

  private updateWorkers(): void {
    const state = this.workerState();
    for (const { channel } of this.threads.workers) channel.notify('update', state);
  }

  private async openPool(namespace: NamespaceIdentity, acceptsUnverified: boolean): Promise<ReplicaStore> {
    const { namenodes, counters, balancing } = this;
    const { config, env } = this.base;
    const { clock, random, log, user, credentials } = env;
    const { diskSet, slowDisks, directories } = this.disks;
    const { datanodeUuid } = directories;
    const { readTimeoutMs: timeoutMs, useHostname } = transferSettings(config);
    const remote = { user, credentials, clock, random, network: env.platform.network, timeoutMs, useHostname };
    const isSilent = (uuid: string): boolean => this.silent.some((each) => each.datanodeUuid === uuid);
    this.pool = await BlockPool.open(namespace, acceptsUnverified, namenodes, {
      clock,
      random: random.fork('scanners'),
      log,
      files: diskSet.files,
      backgroundFiles: diskSet.backgroundFiles,
      directories,
      choice: slowDisks.avoidedBy(createVolumeChoosingPolicy(config, random.fork('volumes'))),
      toleratedFailures: config.get(options.failedVolumesTolerated),
      diskBalancer: config.live(diskBalancerSettings),
      workers: new WorkerTaskDispatcher((loadOf) => this.threads.choose(loadOf)),
      counters,
      balancing,
      cache: this.cache,
      scan: scanSettings(config),
      reconstruction: reconstructionSettings(config),
      rewriteBytesPerSecond: config.get(options.rewriteBandwidth),
      logSegmentBytes: config.get(options.logSegmentBytes),
      trashIntervalMs: config.get(options.trashIntervalMs),
      recover: createBlockRecoveryHandler({ datanodeUuid, remote, log, isSilent }),
      fatal: env.fatal,
    });
    this.pool.store.onRevoked = (blockId) => {
      this.slots.invalidate(blockId);
      this.cache.drop(blockId);
    };
    diskSet.serve();
    this.updateWorkers();
    return this.pool.store;
  }

  private publishMetrics(): void {
    const { metrics } = this.base;
    const store = () => this.namenodes.store;
    publishVolumeMetrics(metrics, store, () => this.disks.directories.failed.length);
    const slowHelp = 'Volumes whose disks are much slower than the others.';
    metrics.measure('rfs_datanode_volumes_slow', slowHelp, () => this.slowDisks.length);
    publishFederatedReportMetrics(metrics, this.namenodes.owners);
    publishDiskBalancerMetrics(metrics, () => this.pool?.diskBalancer);
    publishMetrics(metrics, store, this.counters, () => this.pool?.deletions);
    publishShortCircuitMetrics(metrics, this.counters, this.slots);
    publishReconstructionMetrics(metrics, () => this.pool);
    publishReplicaPullMetrics(metrics, () => this.pool?.pulls);
    publishScanMetrics(metrics, () => this.pool?.scanners);
  }
}
