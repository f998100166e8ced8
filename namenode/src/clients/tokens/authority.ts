import type { Clock } from '@rfs/base/env';
import { type Failure, isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import type { TokenProto } from '@rfs/protocol/messages';
import type { ClientService } from '@rfs/protocol/service';
import {
  type DelegationToken,
  delegationTokenOf,
  describeDelegationToken,
  type TokenAuthority,
  type TokenOwner,
  type ValidToken,
} from '@rfs/protocol/tokens';
import { findS3Key, findToken, isRevoked, NOBODY, type StateMachine } from '../../namespace/index.js';
import { internalContext } from '../internal-call.js';
import { OF_S3_KEY } from './s3-keys.js';
import { checkTokenNames, type TokenConfig, type TokenSigner } from './signer.js';

/** The sequence number of tokens that are in no table. */
const STATELESS = 0;

export interface TokenAuthorityDeps {
  readonly machine: StateMachine;
  readonly signer: TokenSigner;
  readonly service: ClientService;
  readonly clock: Clock;
}

/** Verifies delegation tokens at any namenode (DelegationTokenSecretManager). */
export class DelegationTokenAuthority implements TokenAuthority {
  private readonly deps: TokenAuthorityDeps;
  private readonly config: TokenConfig;

  constructor(deps: TokenAuthorityDeps, config: TokenConfig) {
    this.deps = deps;
    this.config = config;
  }

  /** This is a linearizable read. So a token works everywhere once it is issued, and nowhere once it is cancelled. */
  verify(identifier: Uint8Array, done: (result: ValidToken | Failure) => void): void {
    const { machine, service } = this.deps;
    const token = delegationTokenOf({ identifier });
    if (!this.config.enabled || isFailure(token)) {
      done(failure('InvalidToken', 'This is not a delegation token of this cluster'));
      return;
    }
    service.call('msync', {}, internalContext(NOBODY.user), {
      reply: (_nothing, stateId = machine.appliedIndex) =>
        done(
          stateId <= machine.appliedIndex
            ? this.check(token, identifier)
            : failure('StandbyException', 'This namenode is too far behind to verify a delegation token'),
        ),
      fail: done,
    });
  }

  hasEnded(identifier: Uint8Array): boolean {
    const token = delegationTokenOf({ identifier });
    if (isFailure(token)) return true;
    const expiryMs = this.expiryOf(token);
    return expiryMs === undefined || (token.sequenceNumber !== STATELESS && expiryMs < this.deps.clock.nowMs());
  }

  isRevoked(user: string, sinceMs: number): boolean {
    return isRevoked(this.deps.machine.tree.store, user, sinceMs);
  }

  issueStateless(owner: TokenOwner, kind: string, service: string): TokenProto | Failure {
    const { user, realUser = '', groups } = owner;
    const issueDateMs = Math.floor(this.deps.clock.nowMs());
    const maxDateMs = issueDateMs + this.config.statelessLifetimeMs;
    const token = { owner: user, renewer: '', realUser, groups, issueDateMs, maxDateMs, sequenceNumber: STATELESS };
    return checkTokenNames(owner, '') ?? this.deps.signer.sign(token, kind, service);
  }

  private check(token: DelegationToken, identifier: Uint8Array): ValidToken | Failure {
    const { clock, signer } = this.deps;
    const expiryMs = this.expiryOf(token);
    const named = `token (${describeDelegationToken(token)})`;
    if (expiryMs === undefined) {
      return failure('InvalidToken', `${named} can't be found in cache: it was cancelled, or is of another cluster`);
    }
    if (expiryMs < clock.nowMs()) {
      return failure('InvalidToken', `${named} is expired, expected renewal time: ${expiryMs}`);
    }
    return {
      owner: { user: token.owner, realUser: token.realUser || undefined, groups: token.groups },
      password: signer.passwordOf(identifier, token.masterKeyId),
    };
  }

  private expiryOf(token: DelegationToken): number | undefined {
    const { store } = this.deps.machine.tree;
    if (token.sequenceNumber === OF_S3_KEY) {
      return findS3Key(store, token.realUser)?.user === token.owner ? token.maxDateMs : undefined;
    }
    if (token.sequenceNumber !== STATELESS) return findToken(store, token)?.expiryMs;
    return this.isRevoked(token.owner, token.issueDateMs) ? undefined : token.maxDateMs;
  }
}
