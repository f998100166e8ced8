import { LruCache } from '@rfs/base/collections';
import type { Clock } from '@rfs/base/env';
import { type Failure, isFailure } from '@rfs/base/failure';
import { S3_TOKEN_SEQUENCE_NUMBER, STATELESS_TOKEN_SEQUENCE_NUMBER as STATELESS } from '@rfs/base/ids';
import { catchStoreCorruption } from '@rfs/base/store';
import { failure } from '@rfs/protocol/exceptions';
import type { TokenProto } from '@rfs/protocol/messages';
import type { ClientService } from '@rfs/protocol/service';
import {
  ANONYMOUS_S3_KEY,
  type DelegationTokenIdentifier,
  decodeDelegationTokenIdentifier,
  describeDelegationToken,
  type TokenAuthority,
  type TokenConsistency,
  type TokenOwner,
  type ValidToken,
} from '@rfs/protocol/tokens';
import type { TokenNameProto } from '../../generated/federation.js';
import {
  areUserCredentialsRevoked,
  findS3Key,
  findToken,
  INTERNAL_CALLER,
  type StateMachine,
} from '../../namespace/index.js';
import { internalCallContext } from '../internal-call.js';
import { checkTokenNames, type TokenConfig, type TokenSigner } from './signer.js';

/**
 * How often another nameservice is queried about the token of an open connection, and the maximum number of such
 * tokens.
 */
const RECHECK_MS = 5000;
const MAX_WATCHED = 100_000;

/** In ms since 1970. Undefined for a token that is unknown, cancelled or revoked. */
type Expiry = number | undefined;

/** The nameservice that has the tokens. */
export interface DelegationTokenRegistry {
  /** False if this nameservice stores the tokens. */
  readonly isElsewhere: boolean;
  /** Reads the expiry linearizably from the nameservice that stores the tokens. Fails with RetriableException. */
  expiryOf(token: TokenNameProto, done: (expiryMs: Expiry | Failure) => void): void;
}

export interface TokenAuthorityDeps {
  readonly registry: DelegationTokenRegistry;
  readonly machine: StateMachine;
  readonly signer: TokenSigner;
  readonly service: ClientService;
  readonly clock: Clock;
  readonly hasLeader: () => boolean;
}

/** Verifies delegation tokens at any namenode (DelegationTokenSecretManager). */
export class DelegationTokenAuthority implements TokenAuthority {
  private readonly deps: TokenAuthorityDeps;
  private readonly config: TokenConfig;
  private readonly watched = new LruCache<string, { hasEnded: boolean; dueMs: number }>(MAX_WATCHED);

  constructor(deps: TokenAuthorityDeps, config: TokenConfig) {
    this.deps = deps;
    this.config = config;
  }

  /** By default a linearizable read, so a token works everywhere once it is issued, and nowhere once it is cancelled. */
  verify(
    identifier: Uint8Array,
    done: (result: ValidToken | Failure) => void,
    consistency: TokenConsistency = 'latest',
  ): void {
    const { machine, service, registry, hasLeader } = this.deps;
    const token = decodeDelegationTokenIdentifier({ identifier });
    if (!this.config.enabled || isFailure(token)) {
      done(failure('InvalidToken', 'This is not a delegation token of this cluster'));
      return;
    }
    const check = (expiryMs: Expiry | Failure): void =>
      done(isFailure(expiryMs) ? expiryMs : this.check(token, identifier, expiryMs));
    if (registry.isElsewhere) {
      registry.expiryOf(token, check);
      return;
    }
    // Only the leader can confirm a refusal, because this namenode may lack the token or its renewal.
    if (consistency === 'available' && !hasLeader() && !this.hasEnded(identifier)) {
      check(tokenExpiryOf(machine, token));
      return;
    }
    // With its groups given, the call does not depend on LDAP.
    const context = { ...internalCallContext(INTERNAL_CALLER.user), groups: INTERNAL_CALLER.groups };
    service.call('msync', {}, context, {
      reply: (_nothing, stateId = machine.appliedIndex) =>
        check(
          stateId <= machine.appliedIndex
            ? tokenExpiryOf(machine, token)
            : failure('StandbyException', 'This namenode is too far behind to verify a delegation token'),
        ),
      fail: done,
    });
  }

  hasEnded(identifier: Uint8Array): boolean {
    const token = decodeDelegationTokenIdentifier({ identifier });
    if (isFailure(token)) return true;
    const { machine, registry } = this.deps;
    return registry.isElsewhere
      ? this.hadEnded(token, identifier)
      : this.isOver(
          token,
          catchStoreCorruption(() => tokenExpiryOf(machine, token)),
        );
  }

  isRevoked(owner: string, sinceMs: number, done: (result: boolean | Failure) => void): void {
    const { machine, registry } = this.deps;
    const token = { owner, realUser: '', sequenceNumber: STATELESS, issueDateMs: Math.ceil(sinceMs), maxDateMs: 1 };
    const respond = (expiryMs: Expiry | Failure): void => done(isFailure(expiryMs) ? expiryMs : expiryMs === undefined);
    if (registry.isElsewhere) registry.expiryOf(token, respond);
    else respond(catchStoreCorruption(() => tokenExpiryOf(machine, token)));
  }

  issueStateless(owner: TokenOwner, kind: string, service: string): TokenProto | Failure {
    const { user, realUser = '', groups } = owner;
    const issueDateMs = Math.floor(this.deps.clock.nowMs());
    const maxDateMs = issueDateMs + Math.min(this.config.renewIntervalMs, this.config.maxLifetimeMs);
    const token = { owner: user, renewer: '', realUser, groups, issueDateMs, maxDateMs, sequenceNumber: STATELESS };
    return checkTokenNames(owner, '') ?? this.deps.signer.sign(token, kind, service);
  }

  private check(token: DelegationTokenIdentifier, identifier: Uint8Array, expiryMs: Expiry): ValidToken | Failure {
    const { clock, signer } = this.deps;
    const named = `token (${describeDelegationToken(token)})`;
    if (expiryMs === undefined) {
      return failure(
        'InvalidToken',
        `${named} can't be found in cache: it was cancelled or revoked, as by a restore, or is of another cluster`,
      );
    }
    if (expiryMs < clock.nowMs()) {
      return failure('InvalidToken', `${named} is expired, expected renewal time: ${expiryMs}`);
    }
    const valid = { owner: this.ownerOf(token), password: signer.passwordOf(identifier, token) };
    return token.sequenceNumber === STATELESS ? { ...valid, transfersOnlyAfterMs: expiryMs } : valid;
  }

  /** A token of Apache names principals. Its row has the user names. */
  private ownerOf(token: DelegationTokenIdentifier): TokenOwner {
    const row = findToken(this.deps.machine.tree.store, token);
    if (row?.apache !== undefined)
      return { user: row.owner, realUser: row.apache.realUser ? row.issuers[0] : undefined };
    return { user: token.owner, realUser: token.realUser || undefined, groups: token.groups };
  }

  private isOver({ sequenceNumber }: DelegationTokenIdentifier, expiryMs: Expiry): boolean {
    return expiryMs === undefined || (sequenceNumber !== STATELESS && expiryMs < this.deps.clock.nowMs());
  }

  /** The registry's last verdict on whether the token has expired. A stale verdict is refreshed for the next call. */
  private hadEnded(token: DelegationTokenIdentifier, identifier: Uint8Array): boolean {
    const { clock, registry } = this.deps;
    const key = Buffer.from(identifier).toString('latin1');
    const watched = this.watched.get(key) ?? { hasEnded: false, dueMs: 0 };
    this.watched.set(key, watched);
    if (clock.monotonicMs() >= watched.dueMs) {
      watched.dueMs = clock.monotonicMs() + RECHECK_MS;
      registry.expiryOf(token, (expiryMs) => {
        // While the registry is unavailable, the token can be neither cancelled nor renewed.
        watched.hasEnded = this.isOver(token, isFailure(expiryMs) ? token.maxDateMs : expiryMs);
      });
    }
    return watched.hasEnded;
  }
}

/** When a token expires, by the rows of this nameservice. */
export function tokenExpiryOf({ tree: { store } }: StateMachine, token: TokenNameProto): Expiry {
  if (token.sequenceNumber === S3_TOKEN_SEQUENCE_NUMBER) {
    const key = token.realUser === ANONYMOUS_S3_KEY.accessKeyId ? ANONYMOUS_S3_KEY : findS3Key(store, token.realUser);
    return key?.user === token.owner ? token.maxDateMs : undefined;
  }
  if (token.sequenceNumber !== STATELESS) return findToken(store, token)?.expiryMs;
  return areUserCredentialsRevoked(store, [token.owner, token.realUser], token.issueDateMs)
    ? undefined
    : token.maxDateMs;
}
