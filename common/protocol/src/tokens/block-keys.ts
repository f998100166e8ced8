import { randomBytes } from 'node:crypto';
import type { Clock } from '@rfs/base/env';
import type {
  AccessModeProto,
  BlockKeyProto,
  DataEncryptionKeyProto,
  ExportedBlockKeysProto,
  StorageTypeProto,
  TokenProto,
} from '../messages/index.js';
import type { Qop } from '../sasl/index.js';
import type { TokenRevocations } from './authority.js';
import {
  ACCESS_MODE_BY_OPERATION,
  type BlockGrant,
  findGrantViolation,
  type RequestedBlockUse,
} from './block-grant.js';
import type { BlockTokenFormat } from './block-token-format.js';
import {
  accessModeName,
  type BlockTokenIdentifier,
  decodeBlockTokenIdentifier,
  encodeBlockTokenIdentifier,
} from './block-token-identifier.js';
import { isSamePassword, tokenPassword } from './password.js';

const BLOCK_TOKEN_KIND = 'HDFS_BLOCK_TOKEN';
const NONCE_BYTES = 8;

/** The placeholder for a missing token. */
export const EMPTY_TOKEN: TokenProto = {
  identifier: new Uint8Array(0),
  password: new Uint8Array(0),
  kind: '',
  service: '',
};

/** What a caller wants to do with a block. */
export interface BlockAccessRequest {
  readonly block: { readonly poolId: string; readonly blockId: number };
  readonly mode: AccessModeProto;
  /** Undefined for a request that only datanodes and the balancer may send. */
  readonly use: RequestedBlockUse | undefined;
  /** The storages that will be written to. */
  readonly storageTypes?: readonly StorageTypeProto[];
  readonly storageIds?: readonly string[];
}

/** Why a block token is refused. The message contains nothing secret. */
export class BlockTokenRefusal {
  readonly cause: 'missing' | 'invalid' | 'unknown_key' | 'expired' | 'revoked' | 'not_allowed';
  readonly message: string;

  constructor(cause: BlockTokenRefusal['cause'], message: string) {
    this.cause = cause;
    this.message = message;
  }
}

const NO_TOKEN = new BlockTokenRefusal('missing', 'The request has no block token. Get one from a namenode');
const REVOKED = new BlockTokenRefusal('revoked', 'Block token was revoked with the credentials of its user');
const FORGED = new BlockTokenRefusal('invalid', "Block token doesn't have the correct token password");

/**
 * The keys of a block pool, with which block tokens and data encryption keys are made and checked
 * (BlockTokenSecretManager). Namenodes give them to datanodes and to the balancer.
 */
export class BlockKeys {
  private readonly clock: Pick<Clock, 'nowMs'>;
  private readonly format: BlockTokenFormat;
  /** By the id as Java has it: with a sign. */
  private readonly keys = new Map<number, BlockKeyProto>();
  private latest: ExportedBlockKeysProto;

  /** @param format of the tokens that are made here. All are accepted. */
  constructor(exported: ExportedBlockKeysProto, format: BlockTokenFormat, clock: Pick<Clock, 'nowMs'>) {
    this.clock = clock;
    this.format = format;
    this.latest = exported;
    this.add(exported);
  }

  /** Adds keys, and forgets expired ones. Others stay, because each of Apache's namenodes has its own. */
  add(exported: ExportedBlockKeysProto): void {
    const nowMs = this.clock.nowMs();
    for (const [id, key] of this.keys) if (key.expiryDate < nowMs) this.keys.delete(id);
    for (const key of [...exported.allKeys, exported.currentKey]) this.keys.set(key.keyId | 0, key);
    this.latest = exported;
  }

  /**
   * Makes a token that is valid for all storages.
   * @param allowed a grant for a user, or access modes for a daemon
   * @param qop the protection at the data port
   */
  issue(
    user: string,
    { poolId, blockId }: BlockAccessRequest['block'],
    allowed: BlockGrant | readonly AccessModeProto[],
    qop?: Qop,
  ): TokenProto {
    const { keyId, key, expiryMs } = this.current();
    const [grant, modes] = 'operations' in allowed ? [allowed, modesOf(allowed)] : [undefined, allowed];
    const id = { expiryMs, keyId, user, poolId, blockId, modes, storageTypes: [], storageIds: [], qop, grant };
    const identifier = encodeBlockTokenIdentifier(id, this.format);
    return { identifier, password: tokenPassword(key, identifier), kind: BLOCK_TOKEN_KIND, service: '' };
  }

  /** The time since a token was issued, in ms; infinite if it is malformed. It does not verify the token. */
  ageMs({ identifier }: TokenProto): number {
    const expiryMs = decodeBlockTokenIdentifier(identifier)?.expiryMs ?? Number.NEGATIVE_INFINITY;
    return this.clock.nowMs() + this.latest.tokenLifeTime - expiryMs;
  }

  /** Undefined when the token is authentic, has neither expired nor been revoked, and allows the access. */
  check(
    token: TokenProto | undefined,
    access: BlockAccessRequest,
    revocations?: TokenRevocations,
  ): BlockTokenRefusal | undefined {
    if (token === undefined) return NO_TOKEN;
    const found = this.lookUp(token.identifier);
    if (found instanceof BlockTokenRefusal) return found;
    const { id, password } = found;
    if (!isSamePassword(token.password, password)) return FORGED;
    if (this.isRevoked(id, revocations)) return REVOKED;
    const problem = whyNotAllowed(id, access);
    return problem === undefined ? undefined : new BlockTokenRefusal('not_allowed', `Block token ${problem}`);
  }

  /** True if the tokens of the token's user, or of its proxy user, were revoked after it was issued. */
  isRevoked(id: BlockTokenIdentifier, revocations: TokenRevocations | undefined): boolean {
    const issuedMs = id.expiryMs - this.latest.tokenLifeTime;
    const users = id.grant === undefined ? [] : [id.user, id.grant.realUser ?? id.user];
    return users.some((user) => revocations?.covers(user, issuedMs));
  }

  /** The password of an identifier that has not expired. Knowing the password is equivalent to having the token. */
  lookUp(identifier: Uint8Array): { id: BlockTokenIdentifier; password: Buffer } | BlockTokenRefusal {
    if (identifier.length === 0) return NO_TOKEN;
    const id = decodeBlockTokenIdentifier(identifier);
    if (id === undefined) return new BlockTokenRefusal('invalid', 'Unable to de-serialize block token identifier');
    const lateMs = this.clock.nowMs() - id.expiryMs;
    if (lateMs > 0) {
      const advice = 'Get a new one from a namenode. If it was new, compare the clocks';
      return new BlockTokenRefusal('expired', `Block token is expired since ${lateMs} ms. ${advice}`);
    }
    const key = this.validKey(id.keyId);
    if (key !== undefined) return { id, password: tokenPassword(key, identifier) };
    const advice = 'It may be from another cluster, or this datanode cannot reach its namenodes';
    return new BlockTokenRefusal('unknown_key', `Block token has the unknown key ${id.keyId}. ${advice}`);
  }

  /** Makes a key for the encrypted handshake of the data port. It gives access to no block. */
  newEncryptionKey(blockPoolId: string, encryptionAlgorithm?: string): DataEncryptionKeyProto {
    const { keyId, key, expiryMs: expiryDate } = this.current();
    const nonce = randomBytes(NONCE_BYTES);
    return {
      keyId: keyId >>> 0,
      blockPoolId,
      nonce,
      encryptionKey: tokenPassword(key, nonce),
      expiryDate,
      encryptionAlgorithm,
    };
  }

  /** Computes a key of {@link newEncryptionKey} again. Undefined when the block key is unknown or has expired. */
  encryptionKeyOf(keyId: number, nonce: Uint8Array): Uint8Array | undefined {
    // A longer nonce could be the identifier of a token, and the result would be its password.
    const key = nonce.length === NONCE_BYTES ? this.validKey(keyId) : undefined;
    return key && tokenPassword(key, nonce);
  }

  private current(): { keyId: number; key: Uint8Array; expiryMs: number } {
    const { currentKey, tokenLifeTime } = this.latest;
    const key = currentKey.keyBytes ?? new Uint8Array(0);
    return { keyId: currentKey.keyId | 0, key, expiryMs: this.clock.nowMs() + tokenLifeTime };
  }

  private validKey(keyId: number): Uint8Array | undefined {
    const key = this.keys.get(keyId);
    return key?.keyBytes?.length && key.expiryDate >= this.clock.nowMs() ? key.keyBytes : undefined;
  }
}

/** What a token says about its user's request. Without a grant, it has no users and no limit. */
interface GrantedUse {
  /** The user who requested the token: the proxy user, if there is one. */
  readonly user: string | undefined;
  /** The user for whom it was requested. */
  readonly effectiveUser: string | undefined;
  /** The length up to which the block may be written. */
  readonly maxBytes: number;
  /** True if it allows a pipeline recovery. Its generation stamp may then be newer than the block's. */
  readonly allowsRecovery: boolean;
}

/** Reads the grant of a token. It does not verify the token. */
export function blockTokenGrantOf(token: TokenProto | undefined): GrantedUse {
  const id = token?.identifier.length ? decodeBlockTokenIdentifier(token.identifier) : undefined;
  if (id?.grant === undefined)
    return { user: undefined, effectiveUser: undefined, maxBytes: Number.POSITIVE_INFINITY, allowsRecovery: true };
  const { realUser, maxBytes, operations } = id.grant;
  return {
    user: realUser ?? id.user,
    effectiveUser: id.user,
    maxBytes,
    allowsRecovery: operations.includes('recover'),
  };
}

function modesOf({ operations }: BlockGrant): AccessModeProto[] {
  return [...new Set(operations.map((operation) => ACCESS_MODE_BY_OPERATION[operation]))];
}

function whyNotAllowed(id: BlockTokenIdentifier, access: BlockAccessRequest): string | undefined {
  const { block, mode, storageTypes = [], storageIds = [] } = access;
  if (id.poolId !== block.poolId || id.blockId !== block.blockId) return `doesn't apply to block ${block.blockId}`;
  if (!id.modes.includes(mode)) return `doesn't have ${accessModeName(mode)} permission`;
  if (!covers(id.storageTypes, storageTypes) || !covers(id.storageIds, storageIds)) return 'is for other storages';
  return id.grant && findGrantViolation(id.grant, access.use);
}

/** True when `allowed` is empty, or has each item at least as often as `requested`. */
function covers<Item>(allowed: readonly Item[], requested: readonly Item[]): boolean {
  const left = [...allowed];
  return allowed.length === 0 || requested.every((item) => left.includes(item) && left.splice(left.indexOf(item), 1));
}
