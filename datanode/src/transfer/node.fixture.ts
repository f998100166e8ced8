import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { clientOptions, loadConfig } from '@rfs/base/config';
import { Throttle } from '@rfs/base/env';
import type { BlockId } from '@rfs/base/ids';
import type { Logger } from '@rfs/base/log';
import { Metrics } from '@rfs/base/metrics';
import { seededRandom, systemClock } from '@rfs/base/system';
import { clientSettings } from '@rfs/client/settings';
import type { DatanodeInfoProto } from '@rfs/protocol/messages';
import { declareLatencies } from '../node/latencies.js';
import {
  type Block,
  blockText,
  DigestWorker,
  nodeFiles,
  openStore,
  type ReplicaStore,
  RoundRobinPolicy,
  StorageDirectories,
  type StorageType,
} from '../store/index.js';
import { type TestSecurity, testAccess } from './access.fixture.js';
import { newCounters } from './counters.js';
import { RemoteInternalBlocks } from './groups/remote-internal-blocks.js';
import { TransferServer } from './server.js';
import type { TransferCounters, TransferService } from './service.js';
import { TransferShares } from './shares.js';
import type { Connection, TransferContext } from './wire/connection.js';
import { Connections } from './wire/connections.js';
import { nodeNetwork } from './wire/node-sockets.js';
import { SegmentPool } from './wire/segments.js';
import type { SocketHandler, TransferSocket } from './wire/sockets.js';

export const POOL_ID = 'BP-1-127.0.0.1-1';
const NAMESPACE = { namespaceId: 7, clusterId: 'CID-1', cTime: 0, blockPoolId: POOL_ID };

const CLIENT_SETTINGS = {
  ...clientSettings(loadConfig(clientOptions, { system: { 'user.name': 'dn' } })),
  slowUnitMs: 60_000,
};

const quiet: Logger = {
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
  child: () => quiet,
  writes: () => false,
};

/** The store and the data port of a datanode, without namenodes. */
export class TestNode {
  readonly root = fs.mkdtempSync(join(tmpdir(), 'rfs-transfer-'));
  readonly context: TransferContext;
  readonly heard: string[] = [];
  readonly bad: string[] = [];
  readonly suspects: string[] = [];
  readonly missing: BlockId[] = [];
  readonly justRead: BlockId[] = [];
  readonly counters: TransferCounters = newCounters(declareLatencies(new Metrics()).transfers, {
    minPeers: 2,
    minPackets: 10,
    minMs: 5,
  });
  /** The causes for which requests were refused. */
  readonly refusals: string[] = [];
  readonly uuid: string;
  service!: TransferService;
  port = 0;
  /** Closes the connection of every request. */
  refuses = false;
  /** The data ports that are not in the node's cluster. */
  readonly foreignPorts = new Set<number>();
  private server!: TransferServer;
  private taker!: DigestWorker;
  private listeners: (() => void)[] = [];

  private constructor(name: string, world: Partial<Pick<TransferContext, 'clock' | 'network'>>) {
    this.uuid = name;
    const { clock = systemClock, network = nodeNetwork } = world;
    this.context = { clock, network, pool: new SegmentPool(), connections: new Connections<Connection>(clock) };
  }

  /** @param types the storage types of its volumes */
  static async start(
    name = 'node',
    types: readonly StorageType[] = ['DISK'],
    world: Partial<Pick<TransferContext, 'clock' | 'network'>> = {},
    security: TestSecurity = {},
  ): Promise<TestNode> {
    const node = new TestNode(name, world);
    const { clock } = node.context;
    const directories = await StorageDirectories.open({
      files: nodeFiles,
      random: seededRandom(node.root),
      locations: types.map((storageType, i) => ({ directory: join(node.root, `data${i}`), storageType })),
      reservation: { bytes: 0, percent: 0 },
      permissions: 0o700,
      toleratedFailures: 0,
    });
    const store = await openStore(directories, NAMESPACE, {
      files: nodeFiles,
      clock,
      choice: new RoundRobinPolicy(),
      events: {
        receiving: (replica) => node.record(`receiving ${replica.blockId}_${replica.generationStamp}`),
        digestComputed: (block) =>
          node.heard.push(`received ${block.blockId}_${block.generationStamp} ${block.lengthBytes}`),
        received: (block, _, digest, hint) => {
          if (digest === null) node.taker.want(block);
          node.record(
            `received ${block.blockId}_${block.generationStamp} ${block.lengthBytes}${hint === '' ? '' : ` hint ${hint}`}`,
          );
        },
        deleted: () => undefined,
        mistaken: () => undefined,
        fileSkipped: (_, error) => {
          throw error;
        },
        volumeFailed: () => undefined,
      },
    });
    node.taker = new DigestWorker(store, () => undefined);
    const settings = {
      readTimeoutMs: 60_000,
      writeTimeoutMs: 60_000,
      keepaliveMs: 60_000,
      maxConnections: 100,
      maxMoves: 4,
      syncOnClose: false,
      pinning: true,
      useHostname: false,
    };
    const access = testAccess(security, clock, (cause) => node.refusals.push(cause));
    node.service = {
      access,
      store,
      context: node.context,
      clock,
      log: quiet,
      settings,
      counters: node.counters,
      balancing: new Throttle(clock, 1e9),
      shares: new TransferShares(clock, node.context.network, { read: 0, write: 0, transfer: 0 }),
      units: new RemoteInternalBlocks({ ...CLIENT_SETTINGS, dataTransferQops: security.qops ?? [] }, clock, () =>
        access.newEncryptionKey(POOL_ID),
      ),
      isPeer: async (_host, port) => !node.foreignPorts.has(port),
      tracer: undefined,
      datanodeUuid: name,
      reportBad: (block: Block) => node.bad.push(blockText(block)),
      reportRemoteBad: (block, { id }) => node.bad.push(`${blockText(block)} at ${id.datanodeUuid}`),
      suspect: (block: Block) => node.suspects.push(blockText(block)),
      filesMissing: (blockId) => node.missing.push(blockId),
      read: (blockId) => node.justRead.push(blockId),
    };
    node.server = new TransferServer(node.context, settings, access, () => (node.refuses ? null : node.service));
    node.port = await node.server.listen('127.0.0.1', 0);
    return node;
  }

  get store(): ReplicaStore {
    return this.service.store;
  }

  get info(): DatanodeInfoProto {
    return {
      id: {
        ipAddr: '127.0.0.1',
        hostName: 'localhost',
        datanodeUuid: this.uuid,
        xferPort: this.port,
        infoPort: 0,
        ipcPort: 0,
      },
    };
  }

  /** Serves the client at the other end of `socket`. */
  accept(socket: TransferSocket): SocketHandler {
    return this.server.accept(socket);
  }

  /** Resolves when the node has reported `what`. */
  async told(what: string): Promise<void> {
    while (!this.heard.includes(what)) await new Promise<void>((resolve) => this.listeners.push(resolve));
  }

  /** Closes all connections and accepts no new ones, as if the process had ended. */
  async die(): Promise<void> {
    await this.server.close();
  }

  async end(): Promise<void> {
    await this.die();
    this.service.units.close();
    await this.taker.stop();
    await this.store.close();
    fs.rmSync(this.root, { recursive: true });
  }

  private record(what: string): void {
    this.heard.push(what);
    for (const listener of this.listeners.splice(0)) listener();
  }
}
