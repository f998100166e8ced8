import { type Address, datanodeOptions as options } from '@rfs/base/config';
import { Throttle } from '@rfs/base/env';
import type { ReplicaCache } from '../cache/index.js';
import { BlockPoolService, ClusterDatanodes, type DatanodeAddress } from '../reports/index.js';
import type { NamespaceIdentity, ReplicaStore } from '../store/index.js';
import {
  type Connection,
  Connections,
  DomainServer,
  LocalReads,
  LoopbackConnection,
  newCounters,
  nodeNetwork,
  RemoteInternalBlocks,
  SegmentPool,
  ShortCircuitRegistry,
  type TransferCounters,
  TransferServer,
  type TransferService,
  TransferShares,
} from '../transfer/index.js';
import type { DatanodeBase } from './base.js';
import { BlockPool } from './block-pool.js';
import { openCache } from './cache.js';
import type { Disks } from './disks.js';
import {
  publishDiskBalancerMetrics,
  publishMetrics,
  publishPullMetrics,
  publishReconstructionMetrics,
  publishVolumeMetrics,
} from './metrics.js';
import { recoverWith } from './recoveries.js';
import { publishScanMetrics } from './scan-metrics.js';
import {
  bandwidths,
  diskBalancerSettings,
  reconstructionSettings,
  scanSettings,
  slowPeerLimits,
  transferSettings,
  unitReadSettings,
  volumeChoice,
} from './settings.js';
import { openShortCircuit } from './short-circuit.js';

/** The replicas of a datanode, and the ports over which their bytes move. */
export class DataLayer {
  readonly counters: TransferCounters;
  /** Limits the bytes that the balancer moves. */
  readonly balancing: Throttle;
  readonly namenodes: BlockPoolService;
  readonly localReplicas: LocalReads;
  readonly cache: ReplicaCache;
  /** Null until a namenode has named the block pool. */
  pool: BlockPool | null = null;
  private readonly base: DatanodeBase;
  private readonly disks: Disks;
  private readonly settings: TransferService['settings'];
  private readonly context: TransferService['context'];
  private readonly slots: ShortCircuitRegistry;
  private readonly transfers: TransferServer;
  private readonly service = (): TransferService | null => this.pool?.service ?? null;

  /** @param address is asked only after all ports are open */
  constructor(base: DatanodeBase, disks: Disks, address: () => DatanodeAddress) {
    const { config, env, access } = base;
    const { clock } = env;
    this.base = base;
    this.disks = disks;
    this.settings = config.live(transferSettings);
    this.counters = newCounters(base.latencies.transfers, config.live(slowPeerLimits));
    this.balancing = new Throttle(clock, config.get(options.balanceBandwidth));
    this.context = {
      clock,
      network: nodeNetwork,
      pool: new SegmentPool(),
      connections: new Connections<Connection>(clock),
    };
    this.slots = new ShortCircuitRegistry(env.random.fork('segments'));
    this.cache = openCache(base, this.slots);
    this.namenodes = new BlockPoolService({
      log: env.log,
      nowMs: () => clock.monotonicMs(),
      storedClusterId: disks.directories.clusterId,
      address,
      open: (namespace) => this.openPool(namespace),
      addKeys: (keys) => access.addKeys(keys),
      execute: (command, commander) => this.pool?.execute(command, commander),
      followTrial: (isFinalized) => this.pool?.trashEmptier.follow(isFinalized),
      isPendingDeletion: (blockId, generationStamp) =>
        this.pool?.deletions.isOrdered(blockId, generationStamp) ?? false,
      verify: (blockId) => this.pool?.scanners.verify(blockId),
      fatal: env.fatal,
    });
    base.lifecycle.add('replicas', () => this.pool?.close());
    this.transfers = new TransferServer(this.context, this.settings, access, this.service);
    this.localReplicas = new LocalReads(
      this.service,
      (events) => new LoopbackConnection((socket) => this.transfers.accept(socket), events, clock),
    );
    this.publishMetrics();
  }

  /** Opens the data port and the domain socket. Resolves to the address of the data port. */
  async listen(): Promise<Address> {
    const { config, env, lifecycle, metrics } = this.base;
    const { host, port: wanted } = config.get(options.dataAddress);
    const port = await lifecycle.open(
      'data port',
      () => this.transfers.listen(host, wanted),
      () => this.transfers.close(),
    );
    const localServer = new DomainServer(this.context, this.settings, this.slots, this.service);
    await openShortCircuit(config, localServer, port, metrics, lifecycle, env.log);
    return { host, port };
  }

  private async openPool(namespace: NamespaceIdentity): Promise<ReplicaStore> {
    const { namenodes, context, settings, counters, balancing } = this;
    const { config, env, access } = this.base;
    const { clock, random, log, user, credentials } = env;
    const { files, directories } = this.disks;
    const { datanodeUuid } = directories;
    const { readTimeoutMs: timeoutMs, useHostname } = settings;
    const remote = { user, credentials, clock, random, timeoutMs, useHostname };
    const units = new RemoteInternalBlocks(unitReadSettings(config), clock, () =>
      access.newEncryptionKey(namespace.blockPoolId),
    );
    const peers = new ClusterDatanodes(() => namenodes.namenodes, clock, log);
    this.pool = await BlockPool.open(namespace, namenodes, {
      clock,
      random: random.fork('scanners'),
      log,
      files,
      directories,
      choice: volumeChoice(config, random.fork('volumes')),
      toleratedFailures: config.get(options.failedVolumesTolerated),
      diskBalancer: config.live(diskBalancerSettings),
      transfers: {
        access,
        context,
        clock,
        log,
        tracer: env.tracer,
        settings,
        counters,
        balancing,
        shares: new TransferShares(clock, context.network, config.live(bandwidths)),
        units,
        isPeer: (host, port) => peers.has(host, port),
        datanodeUuid,
      },
      cache: this.cache,
      scan: scanSettings(config),
      reconstruction: reconstructionSettings(config),
      rewriteBytesPerSecond: config.get(options.rewriteBandwidth),
      trashIntervalMs: config.get(options.trashIntervalMs),
      recover: recoverWith({ datanodeUuid, remote, log }),
      fatal: env.fatal,
    });
    this.pool.store.onRevoked = (blockId) => {
      this.slots.invalidate(blockId);
      this.cache.drop(blockId);
    };
    files.serve();
    return this.pool.store;
  }

  private publishMetrics(): void {
    const { metrics } = this.base;
    const store = () => this.namenodes.store;
    publishVolumeMetrics(metrics, store, () => this.disks.directories.failed.length);
    publishDiskBalancerMetrics(metrics, () => this.pool?.diskBalancer);
    publishMetrics(metrics, store, this.counters, this.localReplicas, () => this.pool?.deletions);
    publishReconstructionMetrics(metrics, () => this.pool?.reconstructions);
    publishPullMetrics(metrics, () => this.pool?.pulls);
    publishScanMetrics(metrics, () => this.pool?.scanners.counters);
  }
}
