import type { Clock } from '@rfs/base/env';
import { type ConnectOptions, systemNetwork } from '@rfs/base/network';
import type { DataEncryptionKeyProto, DatanodeIDProto, TokenProto } from '@rfs/protocol/messages';
import { DataTransferHandshakeRefused, type DataTransferLogin, encryptionKeyLogin } from '@rfs/protocol/sasl';
import { blockTokenLogin } from '@rfs/protocol/tokens';
import {
  ConnectionLost,
  DataConnection,
  type DataConnectionContext,
  logInAtDataPort,
  OpenDataConnections,
  ReceiveSegmentPool,
  transferNetworkOver,
} from '@rfs/protocol/transfer';
import type { ClientSettings } from '../settings/index.js';

/**
 * The memory that all clients of this thread receive into; a gateway has a client for each user. A usual segment has room for
 * two of the largest packets that an rfs datanode sends, and a small one for the shortest range of a ReadSizer.
 */
const pool = new ReceiveSegmentPool(1, { usualBytes: 1088 * 1024, amongManyBytes: 144 * 1024, keptSegments: 16 });

const HANDSHAKE_ADVICE = 'Does it have the same dfs.data.transfer.protection and dfs.encrypt.data.transfer?';

/** Gets a key for the encrypted handshake; undefined when the cluster has no dfs.encrypt.data.transfer. */
export type EncryptionKeySource = () => Promise<DataEncryptionKeyProto | undefined>;

interface CachedKey {
  readonly key: Promise<DataEncryptionKeyProto | undefined>;
  /** In ms since 1970. */
  untilMs: number;
}

/** Opens connections to the data ports of one cluster, with the handshake that it requires (SaslDataTransferClient). */
export class DatanodeDialer {
  private readonly settings: ClientSettings;
  private readonly context: DataConnectionContext;
  private readonly fetchKey: EncryptionKeySource;
  private cached: CachedKey | undefined;

  /** @param unref true when the connections must not keep the process alive */
  constructor(
    settings: ClientSettings,
    clock: Clock,
    fetchKey: EncryptionKeySource,
    network = systemNetwork,
    unref = false,
  ) {
    this.settings = settings;
    const connect = (options: ConnectOptions) => {
      const socket = network.connect({ ...options, clock });
      return unref ? socket.once('connect', () => socket.unref()) : socket;
    };
    this.context = {
      clock,
      network: transferNetworkOver({ connect, atEndOfIteration: network.atEndOfIteration }),
      pool,
      connections: new OpenDataConnections<DataConnection>(clock),
    };
    this.fetchKey = fetchKey;
  }

  /**
   * Returns a connection for a request with this block token, or the error: DataTransferHandshakeRefused if the datanode has
   * refused the login. The connection has the socket timeout as its idle limit, and is destroyed when it is lost. Throws
   * what the source of keys throws.
   * @param signal aborts the connection attempt and the handshake, but has no effect afterwards
   */
  async dial(node: DatanodeIDProto, token: TokenProto, signal?: AbortSignal): Promise<DataConnection | Error> {
    const connection = await this.attempt(node, token, signal);
    if (!(connection instanceof DataTransferHandshakeRefused) || connection.needs !== 'key') return connection;
    this.cached = undefined;
    return this.attempt(node, token, signal);
  }

  private async attempt(
    node: DatanodeIDProto,
    token: TokenProto,
    signal?: AbortSignal,
  ): Promise<DataConnection | Error> {
    const { useDatanodeHostname, socketTimeoutMs } = this.settings;
    const login = await this.loginFor(token);
    if (login instanceof Error) return login;
    const host = useDatanodeHostname ? node.hostName : node.ipAddr;
    const connection = await DataConnection.connect(this.context, host, node.xferPort, socketTimeoutMs, signal).catch(
      // Under Jest, an error of Node.js is no instance of this realm's Error.
      (cause: Error) => new Error(cause.message, { cause }),
    );
    if (connection instanceof Error) return connection;
    connection.expectResponses();
    connection.whenLost(() => connection.destroy());
    try {
      if (login !== undefined) await connection.abortable(logInAtDataPort(connection, login), signal);
      return connection;
    } catch (error) {
      if (!(error instanceof ConnectionLost)) return error as Error;
      return new Error(`the SASL handshake failed: ${error.message}. ${HANDSHAKE_ADVICE}`);
    }
  }

  /** Undefined when there is no handshake. */
  private async loginFor(token: TokenProto): Promise<DataTransferLogin | Error | undefined> {
    const { dataTransferQops: qops, requiresEncryption } = this.settings;
    // A cluster without block tokens has no keys either, so its namenode is not queried.
    const hasToken = token.identifier.length > 0;
    const key = hasToken ? await this.encryptionKey() : undefined;
    if (key !== undefined) return encryptionKeyLogin(key);
    if (requiresEncryption) return new Error('this client sets dfs.encrypt.data.transfer, but the namenode does not');
    if (qops.length === 0) return undefined;
    if (hasToken) return blockTokenLogin(token, qops);
    return new Error('this client has dfs.data.transfer.protection, but the namenode issues no block tokens');
  }

  /** A key is used for half of its lifetime. */
  private async encryptionKey(): Promise<DataEncryptionKeyProto | undefined> {
    const nowMs = this.context.clock.nowMs();
    if (this.cached !== undefined && nowMs < this.cached.untilMs) return this.cached.key;
    const fresh = { key: this.fetchKey(), untilMs: nowMs + this.settings.serverDefaultsValidityMs };
    this.cached = fresh;
    try {
      const key = await fresh.key;
      if (key !== undefined) fresh.untilMs = (nowMs + key.expiryDate) / 2;
      return key;
    } catch (error) {
      fresh.untilMs = 0;
      throw error;
    }
  }
}
