import type { IncomingMessage } from 'node:http';
import { FairWorkQueue, LruCache } from '@rfs/base/collections';
import type { Config } from '@rfs/base/config';
import type { Clock, Random } from '@rfs/base/env';
import { type Failure, FailureError, isFailure } from '@rfs/base/failure';
import { DfsClient } from '@rfs/client/dfs';
import { failure } from '@rfs/protocol/exceptions';
import { queueLogin } from '@rfs/protocol/http';
import type { TokenProto } from '@rfs/protocol/messages';
import { Credentials } from '@rfs/protocol/rpc';
import {
  DELEGATION_TOKEN_KIND,
  decodeDelegationTokenIdentifier,
  type TokenOwner,
  tokenUrlString,
} from '@rfs/protocol/tokens';

export interface NamenodeBackedAuthenticatorDeps {
  readonly config: Config;
  /** The nameservice or the address of the cluster. */
  readonly authority: string;
  readonly clock: Clock;
  readonly random: Random;
}

/** How long a validated token is cached. The KMS accepts a cancelled token for at most this long. */
const TRUSTED_MS = 10_000;
const MAX_TRUSTED = 10_000;
/** Any client can make the KMS query the namenodes, so the number of concurrent queries is limited. */
const QUERY_LIMITS = { maxRunning: 64, maxRunningPerCaller: 16, maxWaiting: 1000 };
const TIMEOUT_MS = 15_000;

/**
 * Validates credentials by logging in to the namenodes with them, so that the KMS needs none of the namenodes' secrets.
 */
export class NamenodeBackedAuthenticator {
  private readonly deps: NamenodeBackedAuthenticatorDeps;
  private readonly trusted = new LruCache<string, number>(MAX_TRUSTED);
  private readonly running = new Map<string, Promise<Failure | undefined>>();
  private readonly queue = new FairWorkQueue(QUERY_LIMITS);
  private readonly clients = new Set<DfsClient>();
  private made = 0;

  constructor(deps: NamenodeBackedAuthenticatorDeps) {
    this.deps = deps;
  }

  /** The owner of a delegation token of the namenodes, if they accept it now. */
  async ownerOf(shown: TokenProto, request: IncomingMessage, address: string): Promise<TokenOwner | Failure> {
    const { config, clock } = this.deps;
    const content = decodeDelegationTokenIdentifier(shown);
    if (isFailure(content)) return failure('InvalidToken', 'This is not a delegation token');
    const token = { ...shown, kind: DELEGATION_TOKEN_KIND, service: '' };
    const credentials = new Credentials(config, { onlyToken: token });
    const user = credentials.userOf(content);
    const key = tokenUrlString(token);
    const isTrusted = (): boolean => (this.trusted.get(key) ?? -1) >= clock.monotonicMs();
    const refusal = isTrusted()
      ? undefined
      : await queueLogin(this.queue, address, request, async () => {
          if (isTrusted()) return undefined;
          const shared = this.running.get(key) ?? this.verify(key, user, credentials);
          this.running.set(key, shared);
          return shared;
        });
    if (refusal !== undefined) return refusal;
    return { user, realUser: content.realUser || undefined, groups: content.groups };
  }

  /** Whether the cluster refuses an unauthenticated user; undefined if no namenode responds. */
  async isSecure(user: string): Promise<boolean | undefined> {
    const refusal = await this.logIn(user, new Credentials(this.deps.config, {}));
    if (refusal === undefined) return false;
    return refusal.code === 'AccessControlException' || undefined;
  }

  close(): void {
    for (const client of this.clients) client.close();
  }

  private async verify(key: string, user: string, credentials: Credentials): Promise<Failure | undefined> {
    const refusal = await this.logIn(user, credentials).finally(() => this.running.delete(key));
    if (refusal === undefined) this.trusted.set(key, this.deps.clock.monotonicMs() + TRUSTED_MS);
    if (refusal === undefined || refusal.code === 'InvalidToken') return refusal;
    return failure('IOException', `The KMS cannot verify the token: ${refusal.message}`);
  }

  private async logIn(user: string, credentials: Credentials): Promise<Failure | undefined> {
    const { config, authority, clock, random } = this.deps;
    const client = new DfsClient({
      authority,
      config,
      user,
      credentials,
      clock,
      random: random.fork(`login ${this.made++}`),
    });
    const timer = clock.setTimer(TIMEOUT_MS, () => client.close());
    this.clients.add(client);
    try {
      await client.serverDefaults();
      return undefined;
    } catch (error) {
      if (error instanceof FailureError) return error.failure;
      throw error;
    } finally {
      timer.cancel();
      this.clients.delete(client);
      client.close();
    }
  }
}
