import { userInfo } from 'node:os';
import type { Clock } from '@rfs/base/env';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { type Logger, silentLogger } from '@rfs/base/log';
import { systemClock, systemRandom } from '@rfs/base/system';
import { RepairQueue, type RepairQueueOptions } from '@rfs/datanode/commands';
import { BlockPoolService, NamenodeActor } from '@rfs/datanode/namenodes';
import type { ReplicaStore } from '@rfs/datanode/store';
import {
  BlockCommandProto_Action as Action,
  type BlockProto,
  type BlockReceivedAndDeletedRequestProto,
  type DatanodeCommandProto,
} from '@rfs/protocol/messages';
import { protocols, ReconnectingRpcClient, type RpcCaller, RpcClientIdentity } from '@rfs/protocol/rpc';
import { sleep } from '../peers/index.js';
import { FakeReplicaStore, type FakeReplicaStoreOptions } from './fake-store.js';
import { SimulatedNetworkLink } from './network.js';

/** The default settings of a datanode. */
const TIMES = {
  heartbeatMs: 3000,
  fullReportMs: 21_600_000,
  fullReportDelayMs: 0,
  incrementalMs: 0,
  splitThreshold: 1e6,
};
const REPAIR_LIMITS = { maxReconstructions: 8, xmitsWeight: 0.5 };
/** Any port will do: nobody connects to a fake datanode. */
const FIRST_PORT = 1001;
/** The transfers of clients that every datanode claims to serve. */
const CLIENT_TRANSFERS = 4;
const POLL_MS = 2;
/** Multiples of the golden ratio are spread evenly over an interval. */
const GOLDEN_RATIO = 0.618034;
const random = systemRandom();
const ignore = (): void => undefined;
/** The reporting code retries after any error. A TypeError means that the fake store lacks a member, so it is fatal. */
const log: Logger = {
  ...silentLogger,
  warn: (_message, facts) => {
    if (facts?.error instanceof TypeError) throw facts.error;
  },
};

export interface FakeDatanodeOptions extends FakeReplicaStoreOptions {
  /** The loopback address that it connects from. A namenode finds the rack by this. */
  readonly host?: string;
  readonly rack?: number;
  readonly heartbeatMs?: number;
}

/**
 * A datanode without data. Registration, heartbeats, reports and the queue of repair tasks are the real datanode's code.
 * Like that one, it uses only HDFS's commands and reports with an Apache namenode.
 */
export class FakeDatanode {
  readonly uuid: string;
  private readonly times: typeof TIMES;
  readonly host: string;
  readonly store: FakeReplicaStore;
  readonly link: SimulatedNetworkLink;
  /** The number of entries in its incremental reports to all namenodes. */
  reportedReplicas = 0;
  /** Called when a replica was added or deleted at run time. */
  onChange: (blockId: number, isPresent: boolean) => void = ignore;
  private readonly service: BlockPoolService;
  private readonly repairs: RepairQueue;
  /** Its own phase keeps the datanodes from sending their heartbeats at the same moment. */
  private readonly clock: Clock;
  private readonly clients: ReconnectingRpcClient[] = [];
  private xmits = 0;
  private waitingCalls = 0;

  /** The identity depends only on `index`, so that a namenode recognizes the datanode in a later run. */
  constructor(index: number, options: FakeDatanodeOptions, run: RepairQueueOptions['run']) {
    this.times = { ...TIMES, heartbeatMs: options.heartbeatMs ?? TIMES.heartbeatMs };
    const phaseMs = ((index * GOLDEN_RATIO) % 1) * this.times.heartbeatMs;
    const port = FIRST_PORT + 3 * index;
    const ports = { transferPort: port, infoPort: port + 1, infoSecurePort: 0, ipcPort: port + 2 };
    this.uuid = `00000000-0000-4000-8000-${String(index).padStart(12, '0')}`;
    this.host = options.host ?? '127.0.0.1';
    this.store = new FakeReplicaStore(this.uuid, options);
    this.link = new SimulatedNetworkLink(options.rack ?? 0);
    this.clock = { ...systemClock, monotonicMs: () => systemClock.monotonicMs() + phaseMs };
    this.repairs = new RepairQueue({
      ...REPAIR_LIMITS,
      run,
      volumeCount: () => this.store.volumes.length,
      onLoad: (_gauge, change) => {
        this.xmits += change;
      },
    });
    this.service = new BlockPoolService({
      log,
      nowMs: this.clock.monotonicMs,
      address: () => ({
        ipAddress: this.host,
        hostName: options.host ?? 'localhost',
        datanodeUuid: this.uuid,
        ...ports,
      }),
      open: async () => this.store as unknown as ReplicaStore,
      execute: (command, _findIssuer, nameservice) => this.execute(command, nameservice),
      addKeys: ignore,
      isPendingDeletion: () => false,
      verify: ignore,
      followTrial: ignore,
      fatal: (error) => {
        throw error;
      },
    });
  }

  /** Serves the namenode at `address` (host:port) until `stop`, also across that namenode's restarts. */
  connect(address: string): void {
    const { hostname: host, port } = new URL(`hdfs://${address}`);
    const { clock } = this;
    const client = new ReconnectingRpcClient({
      host,
      port: Number(port),
      bindAddress: this.host,
      user: userInfo().username,
      protocol: protocols.datanode,
      identity: new RpcClientIdentity(random),
      clock,
    });
    const latency = { observe: ignore } as never;
    const actor = new NamenodeActor(this.service, {
      name: address,
      caller: this.counting(client),
      clock,
      random,
      log,
      times: this.times,
      latencies: { heartbeat: latency, incremental: latency, full: latency },
      load: () => ({ copies: this.xmits, transfers: CLIENT_TRANSFERS, readBytes: 0, writtenBytes: 0, slowPeers: [] }),
      repairs: () => this.repairs,
      cache: { capacityBytes: 0, usedBytes: 0, version: 0, blocks: new Set() },
      failedDirectories: () => [],
      defer: setImmediate,
      onNamenodeList: ignore,
    });
    this.link.isUp = true;
    this.clients.push(client);
    this.service.add(actor);
    actor.start();
  }

  /** Closes the connections without notice, and fails all copies from and to this datanode. */
  stop(): void {
    this.link.isUp = false;
    for (const actor of this.service.namenodes) {
      void actor.stop();
      this.service.remove(actor);
    }
    for (const client of this.clients.splice(0)) client.close();
  }

  /** True if each of its namenodes has accepted a full report that began after `sinceMs`, a time of `performance.now`. */
  hasReported(sinceMs: number): boolean {
    return this.service.namenodes.every(
      ({ contact: { reportMs } }) => reportMs !== undefined && reportMs <= performance.now() - sinceMs,
    );
  }

  /** Sends the periodic full report now. */
  triggerBlockReport(): void {
    for (const actor of this.service.namenodes) actor.triggerBlockReport();
  }

  /** Sends a heartbeat now, and waits for the response. */
  heartbeat(): Promise<void> {
    for (const actor of this.service.namenodes) actor.triggerHeartbeat();
    return this.untilIdle();
  }

  /** A client has written these replicas. Resolves when they are reported. */
  received(blocks: readonly BlockProto[]): Promise<void> {
    for (const block of blocks) {
      this.service.owners.recordWrite(block.blockId as BlockId, block.genStamp);
      this.finalize(block);
    }
    return this.untilIdle();
  }

  /** Adds a replica, and queues its incremental report. */
  finalize(block: BlockProto): void {
    const { service, store } = this;
    const { blockId, genStamp, numBytes: lengthBytes = 0 } = block;
    const replica = {
      poolId: service.poolId,
      blockId: blockId as BlockId,
      generationStamp: genStamp as GenerationStamp,
      lengthBytes,
    };
    store.add(block);
    service.received(replica, store.volumeOf(blockId), null, '');
    this.onChange(blockId, true);
  }

  private execute(command: DatanodeCommandProto, nameservice: string): void {
    if (this.repairs.execute(nameservice, command) || command.blkCmd?.action !== Action.INVALIDATE) return;
    for (const { blockId, genStamp } of command.blkCmd.blocks) {
      this.store.delete(blockId);
      this.service.deleted(blockId, genStamp, this.store.volumeOf(blockId));
      this.onChange(blockId, false);
    }
  }

  private async untilIdle(): Promise<void> {
    do await sleep(POLL_MS);
    while (this.waitingCalls > 0);
  }

  private counting(client: RpcCaller): RpcCaller {
    return {
      call: (protocol, method, request, done) => {
        if (method === 'blockReceivedAndDeleted')
          for (const { blocks } of (request as BlockReceivedAndDeletedRequestProto).blocks)
            this.reportedReplicas += blocks.length;
        this.waitingCalls++;
        client.call(protocol, method, request, (...response) => {
          this.waitingCalls--;
          done(...response);
        });
      },
    };
  }
}
