import type { Clock } from '@rfs/base/env';
import {
  AccessModeProto,
  type DataEncryptionKeyProto,
  type ExportedBlockKeysProto,
  type TokenProto,
} from '@rfs/protocol/messages';
import {
  DataTransferHandshakeRefused,
  type DataTransferLogin,
  type DataTransferSaslPolicy,
  encryptionKeyLogin,
  parseEncryptionKeyUsername,
  type Qop,
} from '@rfs/protocol/sasl';
import {
  type BlockAccessRequest,
  BlockKeys,
  type BlockTokenFormat,
  BlockTokenRefusal,
  blockTokenLogin,
  EMPTY_TOKEN,
  type TokenRevocations,
} from '@rfs/protocol/tokens';

/** How a datanode protects its blocks. */
export interface BlockAccessSettings extends Omit<DataTransferSaslPolicy, 'lookUp' | 'followsTokens' | 'qops'> {
  /** True when namenodes without block tokens are refused. */
  readonly requiresTokens: boolean;
  readonly tokenFormat: BlockTokenFormat;
  /** Token revocations, which also apply to a user's block tokens. */
  readonly revocations?: TokenRevocations | undefined;
  /** dfs.encrypt.data.transfer */
  readonly encrypts: boolean;
  /** dfs.data.transfer.protection; empty for none. */
  readonly qops: readonly Qop[];
}

/** Why a request was refused: because of its token, because it has no handshake, or because the handshake failed. */
export type AccessRefusalCause = BlockTokenRefusal['cause'] | 'plain' | 'handshake';

/** Called for every refusal, with the client's address and a reason that contains nothing secret. */
export type AccessRefusalListener = (cause: AccessRefusalCause, client: string, reason: string) => void;

/** The user name in the tokens that a datanode issues for itself. It is not checked. */
const OWN_USER = 'datanode';

/** A client sets up its pipeline directly after it has received the token. */
const FRESH_TOKEN_MS = 10_000;

const NOT_REGISTERED = new BlockTokenRefusal('unknown_key', 'Datanode not registered. Try again later.');

/**
 * Authorizes access to blocks, and provides the credentials with which this datanode authenticates to other datanodes.
 */
export class BlockAccessControl {
  /** What the handshake of the data port requires; undefined when connections have none. */
  readonly policy: DataTransferSaslPolicy | undefined;
  readonly refused: AccessRefusalListener;
  private readonly settings: BlockAccessSettings;
  private readonly clock: Clock;
  private keys: BlockKeys | undefined;
  /** The block keys that the namenodes have sent, oldest first, by the id of their current key. */
  private readonly exported = new Map<number, ExportedBlockKeysProto>();
  /**
   * True once a namenode has reported that block tokens are disabled. All access is denied until a namenode responds.
   */
  private isOpen = false;

  constructor(settings: BlockAccessSettings, clock: Clock, refused: AccessRefusalListener) {
    this.settings = settings;
    this.clock = clock;
    this.refused = refused;
    const qops: readonly Qop[] = settings.encrypts ? ['auth-conf'] : settings.qops;
    const lookUp = (name: string) =>
      settings.encrypts ? { password: this.encryptionKeyOf(name) } : this.tokenOf(name);
    this.policy = qops.length === 0 ? undefined : { ...settings, qops, followsTokens: !settings.encrypts, lookUp };
  }

  /** True when requests need a block token. */
  get needsTokens(): boolean {
    return !this.isOpen;
  }

  /** What another thread must pass to {@link addKeys} to have the same keys. */
  get knownKeys(): ExportedBlockKeysProto[] {
    return [...this.exported.values()];
  }

  /**
   * Installs a namenode's block keys. Throws if it has none, although tokens are required or other namenodes use them.
   */
  addKeys(exported: ExportedBlockKeysProto): void {
    if (exported.isBlockTokenEnabled) {
      this.keys ??= new BlockKeys(exported, this.settings.tokenFormat, this.clock);
      this.keys.add(exported);
    } else if (this.settings.requiresTokens || this.keys !== undefined) {
      throw new Error(
        'this datanode requires block tokens, but the namenode issues none. Set dfs.block.access.token.enable to the ' +
          'same value on all namenodes and datanodes, and restart those that you changed',
      );
    }
    this.isOpen = this.keys === undefined;
    const nowMs = this.clock.nowMs();
    for (const [keyId, { currentKey, allKeys }] of this.exported) {
      const isExpired = [currentKey, ...allKeys].every(({ expiryDate }) => expiryDate < nowMs);
      if (isExpired || keyId === exported.currentKey.keyId) this.exported.delete(keyId);
    }
    this.exported.set(exported.currentKey.keyId, exported);
  }

  /**
   * Checks a block token. Returns undefined if it allows the access.
   * @param client the address of the caller
   */
  check(token: TokenProto | undefined, access: BlockAccessRequest, client: string): BlockTokenRefusal | undefined {
    if (this.isOpen) return undefined;
    const refusal =
      this.keys === undefined ? NOT_REGISTERED : this.keys.check(token, access, this.settings.revocations);
    if (refusal !== undefined) this.refused(refusal.cause, client, refusal.message);
    return refusal;
  }

  /**
   * Like {@link check}, for a caller that authenticated with a token and has thereby proven that it knows the password.
   */
  checkLogin(
    identifier: Uint8Array | undefined,
    access: BlockAccessRequest,
    client: string,
  ): BlockTokenRefusal | undefined {
    if (identifier === undefined) return this.check(undefined, access, client);
    const found = this.lookUp(identifier);
    const password = found instanceof BlockTokenRefusal ? EMPTY_TOKEN.password : found.password;
    return this.check({ ...EMPTY_TOKEN, identifier, password }, access, client);
  }

  /** True if the token with this identifier has expired or was revoked. */
  hasEnded(identifier: Uint8Array): boolean {
    const found = this.lookUp(identifier);
    return found instanceof BlockTokenRefusal || this.keys?.isRevoked(found.id, this.settings.revocations) === true;
  }

  /** True if a valid token was issued within the last seconds. */
  isFresh(token: TokenProto | undefined): boolean {
    return token !== undefined && this.keys !== undefined && this.keys.ageMs(token) < FRESH_TOKEN_MS;
  }

  /** The token with this identifier, for a login with DIGEST-MD5. */
  lookUp(identifier: Uint8Array): ReturnType<BlockKeys['lookUp']> {
    return this.keys?.lookUp(identifier) ?? NOT_REGISTERED;
  }

  /** A token with which this datanode sends a replica to others. */
  writeToken(block: BlockAccessRequest['block']): TokenProto {
    return this.keys?.issue(OWN_USER, block, [AccessModeProto.WRITE]) ?? EMPTY_TOKEN;
  }

  /** A token with which this datanode reads a replica or an internal block from another one. */
  readToken(block: BlockAccessRequest['block']): TokenProto {
    return this.keys?.issue(OWN_USER, block, [AccessModeProto.READ]) ?? EMPTY_TOKEN;
  }

  /** A key for the handshake with other datanodes; undefined without dfs.encrypt.data.transfer. */
  newEncryptionKey(poolId: string): DataEncryptionKeyProto | undefined {
    return this.settings.encrypts ? this.keys?.newEncryptionKey(poolId) : undefined;
  }

  /** How to log in at another datanode for a request with this token; undefined when there is no handshake. */
  loginFor(poolId: string, token: TokenProto | undefined): DataTransferLogin | undefined {
    if (this.policy === undefined) return undefined;
    const key = this.newEncryptionKey(poolId);
    if (key !== undefined) return encryptionKeyLogin(key);
    return blockTokenLogin(token ?? EMPTY_TOKEN, this.policy.qops);
  }

  private tokenOf(username: string): ReturnType<DataTransferSaslPolicy['lookUp']> {
    const found = this.lookUp(Buffer.from(username, 'base64'));
    if (found instanceof BlockTokenRefusal) throw new DataTransferHandshakeRefused(found.message, 'token');
    return { password: found.password, qop: found.id.qop };
  }

  private encryptionKeyOf(username: string): Uint8Array {
    const { keyId, nonce } = parseEncryptionKeyUsername(username);
    const key = this.keys?.encryptionKeyOf(keyId, nonce);
    if (key !== undefined) return key;
    const message = `Can't re-compute encryption key for nonce, since the required block key (keyID=${keyId}) doesn't exist`;
    throw new DataTransferHandshakeRefused(message, 'key');
  }
}
