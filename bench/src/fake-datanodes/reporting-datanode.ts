import { randomUUID } from 'node:crypto';
import { userInfo } from 'node:os';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { silentLogger } from '@rfs/base/log';
import { seededRandom, systemClock } from '@rfs/base/system';
import { BlockPoolService, NamenodeActor } from '@rfs/datanode/reports';
import { DiskSet, jobsOn, openStore, RoundRobinPolicy, StorageDirectories, type Volume } from '@rfs/datanode/store';
import type { BlockProto, BlockReceivedAndDeletedRequestProto } from '@rfs/protocol/messages';
import { ClientIdentity, protocols, ReconnectingRpcClient, type RpcCaller } from '@rfs/protocol/rpc';
import { sleep } from '../peers/index.js';

/** The defaults, but the first full report is sent at once. */
const TIMES = {
  heartbeatMs: 3000,
  fullReportMs: 21_600_000,
  fullReportDelayMs: 0,
  incrementalMs: 0,
  splitThreshold: 1e6,
};
/** Any port will do: nobody connects to these datanodes. */
const FIRST_PORT = 1001;
const SPACE = { totalBytes: 2 ** 50, freeBytes: 2 ** 50, availableBytes: 2 ** 50 };
const DISKS = new DiskSet({
  ...{ thread: 0, threads: 64, workers: 0, clock: systemClock },
  timeouts: { stallMs: 600_000, failureMs: 600_000 },
});
DISKS.add('');
const FILES = { ...DISKS.files, space: async () => SPACE };
const POLL_MS = 2;
const ignore = (): void => undefined;

/** The real reporting code and replica map of a datanode. Its replicas have no files. */
export class ReportingDatanode {
  readonly uuid = randomUUID();
  /** The entries of its incremental reports to all namenodes. */
  reportedReplicas = 0;
  private readonly service: BlockPoolService;
  private readonly clients: ReconnectingRpcClient[] = [];
  private waitingCalls = 0;

  private constructor(index: number, directories: StorageDirectories) {
    const port = FIRST_PORT + 3 * index;
    const ports = { transferPort: port, infoPort: port + 1, infoSecurePort: 0, ipcPort: port + 2 };
    const events = {
      receiving: ignore,
      received: ignore,
      digestComputed: ignore,
      deleted: ignore,
      reportAgain: ignore,
    };
    this.service = new BlockPoolService({
      log: silentLogger,
      nowMs: () => systemClock.monotonicMs(),
      address: () => ({ ipAddress: '127.0.0.1', hostName: 'localhost', datanodeUuid: this.uuid, ...ports }),
      open: (namespace) =>
        openStore(directories, namespace, {
          files: FILES,
          clock: systemClock,
          choice: new RoundRobinPolicy(),
          runJob: jobsOn(FILES),
          events: { ...events, fileSkipped: ignore, volumeFailed: ignore },
        }),
      execute: ignore,
      addKeys: ignore,
      isPendingDeletion: () => false,
      verify: ignore,
      followTrial: ignore,
      fatal: (error) => {
        throw error;
      },
    });
  }

  /** Resolves when all `namenodes` (host:port) have had a full report. */
  static async start(namenodes: readonly string[], index: number, directory: string): Promise<ReportingDatanode> {
    const directories = await StorageDirectories.open({
      files: FILES,
      random: seededRandom(directory),
      locations: [{ directory, storageType: 'DISK' }],
      reservation: { bytes: 0, percent: 0 },
      permissions: 0o700,
      toleratedFailures: 0,
    });
    const datanode = new ReportingDatanode(index, directories);
    for (const namenode of namenodes) datanode.reportTo(namenode);
    while (datanode.service.namenodes.some(({ contact }) => contact.reportMs === undefined)) await sleep(POLL_MS);
    return datanode;
  }

  /** A client begins these replicas, and then finalizes them. Resolves when both is reported. */
  async received(blocks: readonly BlockProto[]): Promise<void> {
    const { service } = this;
    const store = service.store!;
    const volume = store.volumes[0] as Volume;
    const replicas = blocks.map(({ blockId, genStamp, numBytes = 0 }) => ({
      poolId: service.poolId,
      blockId: blockId as BlockId,
      generationStamp: genStamp as GenerationStamp,
      lengthBytes: numBytes,
    }));
    for (const replica of replicas) {
      store.adopt(volume, replica.blockId, replica.generationStamp, replica.lengthBytes);
      service.receiving({ ...replica, receivedBytes: 0, volume });
    }
    await this.reported();
    for (const replica of replicas) service.received(replica, volume, null, '');
    await this.reported();
  }

  async stop(): Promise<void> {
    const stopped = this.service.namenodes.map((actor) => actor.stop());
    for (const client of this.clients) client.close();
    await Promise.all(stopped);
    await this.service.store?.close();
  }

  private async reported(): Promise<void> {
    do await sleep(POLL_MS);
    while (this.waitingCalls > 0);
  }

  private reportTo(name: string): void {
    const { hostname: host, port } = new URL(`hdfs://${name}`);
    const random = seededRandom(`${this.uuid} ${name}`);
    const common = { user: userInfo().username, protocol: protocols.datanode, clock: systemClock };
    const client = new ReconnectingRpcClient({
      ...common,
      host,
      port: Number(port),
      identity: new ClientIdentity(random),
    });
    const caller: RpcCaller = {
      call: (protocol, method, request, done) => {
        if (method === 'blockReceivedAndDeleted')
          for (const { blocks } of (request as BlockReceivedAndDeletedRequestProto).blocks)
            this.reportedReplicas += blocks.length;
        this.waitingCalls++;
        client.call(protocol, method, request, (...answer) => {
          this.waitingCalls--;
          done(...answer);
        });
      },
    };
    const latency = { observe: ignore } as never;
    const actor = new NamenodeActor(this.service, {
      name,
      caller,
      clock: systemClock,
      random,
      log: silentLogger,
      times: TIMES,
      latencies: { heartbeat: latency, incremental: latency, full: latency },
      load: () => ({ copies: 0, transfers: 1, readBytes: 0, writtenBytes: 0, slowPeers: [] }),
      cache: { capacityBytes: 0, usedBytes: 0, version: 0, blocks: new Set() },
      repairs: () => undefined,
      failedDirectories: () => [],
      defer: setImmediate,
      onNamenodeList: ignore,
    });
    this.clients.push(client);
    this.service.add(actor);
    actor.start();
  }
}
