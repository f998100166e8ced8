import { FairWorkQueue, LruCache } from '@rfs/base/collections';
import type { Clock } from '@rfs/base/env';
import type { DfsClient } from '@rfs/client/dfs';
import { refusalError } from '@rfs/protocol/exceptions';
import type { RfsS3SecretProto } from '@rfs/protocol/messages';
import { type AccessKeyCache, MAX_KNOWN_ACCESS_KEYS } from './access-key-cache.js';
import type { Account, AccountResolver, UnauthenticatedCaller } from './accounts.js';
import { ClientPool } from './client-pool.js';

export interface ClusterAccountResolverDeps {
  readonly clock: Clock;
  readonly confirm: AccessKeyCache['confirm'];
  /** A client that acts as the user of a key. */
  readonly clientOf: (secret: RfsS3SecretProto) => DfsClient;
}

/** Unauthenticated clients can cause lookups, so one worker limits them. Lookups of previously valid keys are exempt. */
export const KEY_LOOKUP_LIMITS = { maxRunning: 64, maxRunningPerCaller: 16, maxWaiting: 1000 };

/** The accounts of one worker. All its requests with one key share one client. */
export class ClusterAccountResolver implements AccountResolver {
  private readonly deps: ClusterAccountResolverDeps;
  private readonly known = new LruCache<string, { readonly account: Account; readonly untilMs: number }>(
    MAX_KNOWN_ACCESS_KEYS,
  );
  private readonly lookups = new FairWorkQueue(KEY_LOOKUP_LIMITS);
  private readonly clients: ClientPool;

  constructor(deps: ClusterAccountResolverDeps) {
    this.deps = deps;
    this.clients = new ClientPool(deps.clock);
  }

  /** Throws FailureError when the namenodes are unavailable, or when too many lookups wait. */
  async find(accessKeyId: string, { address, isPresent }: UnauthenticatedCaller): Promise<Account | undefined> {
    const known = this.known.get(accessKeyId);
    if (known !== undefined)
      return this.deps.clock.monotonicMs() < known.untilMs ? known.account : this.lookUp(accessKeyId);
    const refusal = () => refusalError('RetriableException', 'Too many unknown access keys at once');
    return this.lookups.run(address, isPresent, () => this.lookUp(accessKeyId), refusal);
  }

  /** Closes the client of a key. This also ends its running requests. */
  forget(accessKeyId: string): void {
    this.known.delete(accessKeyId);
    this.clients.closeAll(`${accessKeyId} `);
  }

  close(): void {
    this.clients.closeAll();
  }

  private async lookUp(accessKeyId: string): Promise<Account | undefined> {
    const { clock, confirm, clientOf } = this.deps;
    const requestedMs = clock.monotonicMs();
    const confirmed = await confirm(accessKeyId);
    // Compares secrets again, because a `forget` notification can overtake the response that it invalidates.
    const previous = this.known.get(accessKeyId)?.account;
    if (previous !== undefined && previous.secretKey !== confirmed?.secret.secretKey) this.forget(accessKeyId);
    if (confirmed === undefined) return undefined;
    const { secret, validMs } = confirmed;
    const { user, secretKey } = secret;
    const name = `${accessKeyId} ${secretKey}`;
    const account = { user, secretKey, acquire: () => this.clients.acquire(name, () => clientOf(secret)) };
    this.known.set(accessKeyId, { account, untilMs: requestedMs + validMs });
    return account;
  }
}
