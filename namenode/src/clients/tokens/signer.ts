import { type Config, isSecure, namenodeOptions as options } from '@rfs/base/config';
import type { Failure } from '@rfs/base/failure';
import type { StoreReader } from '@rfs/base/store';
import { failure } from '@rfs/protocol/exceptions';
import type { TokenProto } from '@rfs/protocol/messages';
import type { ClusterSecret } from '@rfs/protocol/rpc';
import {
  type DelegationTokenIdentifier,
  encodeDelegationTokenIdentifier,
  encodeTokenGroups,
  MAX_TOKEN_GROUP_BYTES,
  type TokenOwner,
  tokenPassword,
} from '@rfs/protocol/tokens';
import { apacheTokenOf, findTokenMasterKey, MAX_TOKEN_NAME_LENGTH, tokenRow } from '../../namespace/index.js';

export type TokenConfig = Readonly<ReturnType<typeof tokenConfig>>;

/** Reads the settings of delegation tokens. */
export function tokenConfig(config: Config) {
  return {
    enabled: isSecure(config) || config.get(options.tokensAlways),
    keyIntervalMs: config.get(options.tokenKeyIntervalMs),
    renewIntervalMs: config.get(options.tokenRenewIntervalMs),
    maxLifetimeMs: config.get(options.tokenMaxLifetimeMs),
    maxPerUser: config.get(options.maxTokensPerUser),
  };
}

/**
 * Signs delegation tokens. The keys are derived from the cluster's secret and the time, so all namenodes have them, and
 * they are in no log and no backup (docs/contributing/security.md#derived-keys). Only a
 * cluster that was migrated from Apache HDFS has stored keys, those of Apache (namespace/tokens/apache-tokens.ts).
 */
export class TokenSigner {
  private readonly secret: ClusterSecret;
  private readonly keyIntervalMs: number;
  private readonly tree: { readonly store: StoreReader };

  constructor(
    secret: ClusterSecret,
    { keyIntervalMs }: Pick<TokenConfig, 'keyIntervalMs'>,
    tree: { readonly store: StoreReader },
  ) {
    this.tree = tree;
    this.secret = secret;
    this.keyIntervalMs = keyIntervalMs;
  }

  sign(
    token: Omit<DelegationTokenIdentifier, 'masterKeyId'> & { masterKeyId?: number },
    kind: string,
    service: string,
  ): TokenProto {
    const named = { masterKeyId: this.keyIdAt(token.issueDateMs), ...token };
    const identifier = encodeDelegationTokenIdentifier(named);
    return { identifier, password: this.passwordOf(identifier, named), kind, service };
  }

  /** The secret of an S3 key: 160 bits as 40 characters, the length that AWS has. */
  s3SecretOf(accessKeyId: string, user: string): string {
    const hmac = tokenPassword(this.secret.deriveKey('S3 key', 0), Buffer.from(`${accessKeyId}\n${user}`));
    return Buffer.from(hmac).toString('hex', 0, 20);
  }

  /** @param token the decoded `identifier` */
  passwordOf(identifier: Uint8Array, token: DelegationTokenIdentifier): Uint8Array {
    const key = this.apacheKeyOf(identifier, token) ?? this.derivedKey(token.masterKeyId);
    return tokenPassword(key, identifier);
  }

  /** The id of the derived key for the tokens that are issued at this time. */
  keyIdAt(issueDateMs: number): number {
    return Math.floor(issueDateMs / this.keyIntervalMs) % 2 ** 31;
  }

  derivedKey(masterKeyId: number): Uint8Array {
    return this.secret.deriveKey('delegation token', masterKeyId);
  }

  /**
   * Apache's old images contain its keys, so each key is accepted only for the identifiers that it is known to have
   * signed.
   */
  private apacheKeyOf(identifier: Uint8Array, { sequenceNumber }: DelegationTokenIdentifier): Uint8Array | undefined {
    const { store } = this.tree;
    const known = apacheTokenOf(sequenceNumber, tokenRow(store, sequenceNumber));
    if (known === undefined) return undefined;
    const isSame =
      Buffer.compare(identifier, encodeDelegationTokenIdentifier({ ...known, ownerIsPrincipal: true })) === 0;
    return isSame ? findTokenMasterKey(store, known.masterKeyId)?.key : undefined;
  }
}

/** Refuses names that do not fit into a token. */
export function checkTokenNames(
  { user, realUser = '', groups = [] }: TokenOwner,
  renewer: string,
): Failure | undefined {
  const names = [user, realUser, renewer];
  if (user === '' || names.some(({ length }) => length > MAX_TOKEN_NAME_LENGTH)) {
    return failure('IOException', `The names in a delegation token must have 1 to ${MAX_TOKEN_NAME_LENGTH} characters`);
  }
  if (encodeTokenGroups(groups).length <= MAX_TOKEN_GROUP_BYTES) return undefined;
  return failure(
    'IOException',
    `The groups of ${user} take more than the ${MAX_TOKEN_GROUP_BYTES} bytes that a token has`,
  );
}
