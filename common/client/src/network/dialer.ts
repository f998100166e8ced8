import type { Clock } from '@rfs/base/env';
import { systemNetwork } from '@rfs/base/network';
import type { DataEncryptionKeyProto, DatanodeIDProto, TokenProto } from '@rfs/protocol/messages';
import { DataTransferHandshakeRefused, type DataTransferLogin, encryptionKeyLogin } from '@rfs/protocol/sasl';
import { blockTokenLogin } from '@rfs/protocol/tokens';
import type { ClientSettings } from '../settings/index.js';
import { type DataSocket, type DataSocketEvents, type DialEnv, dialDatanode } from './data-socket.js';
import { dialWithSaslHandshake } from './handshake.js';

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
  private readonly env: DialEnv;
  private readonly fetchKey: EncryptionKeySource;
  private readonly unref: boolean;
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
    this.env = { clock, network };
    this.fetchKey = fetchKey;
    this.unref = unref;
  }

  /**
   * Returns a connection for a request with this block token, or the error: DataTransferHandshakeRefused if the datanode has
   * refused the login. From then on, `events` gets its events. Throws what the source of keys throws.
   * @param signal aborts the connection attempt and the handshake, but has no effect afterwards
   */
  async dial(
    node: DatanodeIDProto,
    token: TokenProto,
    events: DataSocketEvents,
    signal?: AbortSignal,
  ): Promise<DataSocket | Error> {
    const socket = await this.attempt(node, token, events, signal);
    if (!(socket instanceof DataTransferHandshakeRefused) || socket.needs !== 'key') return socket;
    this.cached = undefined;
    return this.attempt(node, token, events, signal);
  }

  private async attempt(
    node: DatanodeIDProto,
    token: TokenProto,
    events: DataSocketEvents,
    signal: AbortSignal | undefined,
  ): Promise<DataSocket | Error> {
    const { useDatanodeHostname, socketTimeoutMs } = this.settings;
    const login = await this.loginFor(token);
    if (login instanceof Error) return login;
    const host = useDatanodeHostname ? node.hostName : node.ipAddr;
    const dial = async (first: DataSocketEvents) => {
      const socket = await dialDatanode(host, node.xferPort, socketTimeoutMs, this.env, first, signal);
      if (this.unref && !(socket instanceof Error)) socket.unref();
      return socket;
    };
    return login === undefined ? dial(events) : dialWithSaslHandshake(dial, login, socketTimeoutMs, events, signal);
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
    const nowMs = this.env.clock.nowMs();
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
