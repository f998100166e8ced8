import { datanodeOptions, loadConfig } from '@rfs/base/config';
import { silentLogger } from '@rfs/base/log';
import { seededRandom, systemClock } from '@rfs/base/system';
import { superuserRefusal } from '@rfs/protocol/exceptions';
import type { DatanodeIDProto } from '@rfs/protocol/messages';
import { Reconfiguration } from '@rfs/protocol/reconfiguration';
import { ProtocolTable, protocols, ReconnectingRpcClient, RpcClientIdentity, RpcServer } from '@rfs/protocol/rpc';
import type { ServicePolicy } from '@rfs/protocol/users';
import { CompressDedupRewriter } from '../compress-dedup/index.js';
import { ReplicaStoreFixture } from '../store/store.fixture.js';
import { createTestAccessControl } from '../transfer/access.fixture.js';
import { addClientDatanodeProtocol, addInterDatanodeProtocol } from './index.js';

export const TEST_SUPERUSER = 'hdfs';
/** A user that may run datanodes, but may not give orders. */
export const TEST_DATANODE_USER = 'dn';

const config = loadConfig(datanodeOptions, { system: { 'user.name': TEST_SUPERUSER } });

function gateFor(...users: readonly string[]): ServicePolicy {
  return {
    authorize: ({ user }, done) => done(users.includes(user) ? undefined : superuserRefusal(user)),
  };
}

/** The store of a datanode with a real RPC port. */
export class IpcFixture {
  readonly replicas = new ReplicaStoreFixture(1);
  /** The namenodes' response to a check of a replica's length. */
  isLongestReplica = async (): Promise<boolean> => true;
  /** The orders that the datanode got. */
  readonly orders: string[] = [];
  registered = true;
  private readonly uuid: string;
  private server!: RpcServer;
  private readonly clients: ReconnectingRpcClient[] = [];

  private constructor(uuid: string) {
    this.uuid = uuid;
  }

  static async start(uuid = 'node'): Promise<IpcFixture> {
    const node = new IpcFixture(uuid);
    await node.replicas.start();
    await node.listen();
    return node;
  }

  get id(): DatanodeIDProto {
    const { port: ipcPort } = this.server;
    return { ipAddr: '127.0.0.1', hostName: 'host', datanodeUuid: this.uuid, xferPort: 1, infoPort: 2, ipcPort };
  }

  client(user = TEST_SUPERUSER): ReconnectingRpcClient {
    const client = new ReconnectingRpcClient({
      host: '127.0.0.1',
      port: this.server.port,
      user,
      protocol: protocols.clientDatanode,
      identity: new RpcClientIdentity(seededRandom(user)),
      clock: systemClock,
    });
    this.clients.push(client);
    return client;
  }

  /** Closes the RPC port, as if the process had ended. */
  hangUp(): Promise<void> {
    return new Promise((resolve) => this.server.close(resolve));
  }

  async end(): Promise<void> {
    for (const client of this.clients) client.close();
    await this.hangUp();
    await this.replicas.end();
  }

  private listen(): Promise<void> {
    const table = new ProtocolTable();
    const rewriter = new CompressDedupRewriter(this.replicas.store, Number.POSITIVE_INFINITY, () => undefined);
    const node = {
      rewriter: () => rewriter,
      store: () => (this.registered ? this.replicas.store : null),
      access: createTestAccessControl({}, systemClock, () => undefined),
      superusers: gateFor(TEST_SUPERUSER),
      reconfigurers: gateFor(TEST_SUPERUSER),
      datanodes: gateFor(TEST_SUPERUSER, TEST_DATANODE_USER),
      settings: new Reconfiguration({
        config,
        options: datanodeOptions,
        reread: () => config,
        clock: systemClock,
        log: silentLogger,
        steps: {},
      }),
      refreshNamenodes: async () => void this.orders.push('refresh'),
      isLongestReplica: () => this.isLongestReplica(),
      uptimeMs: () => 61_999,
      pause: () => new Promise<void>((resolve) => setImmediate(resolve)),
      balancerBandwidth: () => 12_345,
      triggerReport: (incremental: boolean, namenode: string | undefined) => {
        this.orders.push(`report ${incremental} ${namenode}`);
        return namenode !== 'stranger:1';
      },
      shutDown: (forUpgrade: boolean) => void this.orders.push(`end ${forUpgrade}`),
    };
    addClientDatanodeProtocol(table, node);
    addInterDatanodeProtocol(table, node);
    return new Promise((resolve, reject) => {
      RpcServer.listen({ host: '127.0.0.1', port: 0, table, clock: systemClock }, (result) => {
        if (result instanceof Error) {
          reject(result);
          return;
        }
        this.server = result;
        resolve();
      });
    });
  }
}
