import type { Clock } from '@rfs/base/env';
import type { DfsClient } from '@rfs/client/dfs';
import type { RfsS3SecretProto } from '@rfs/protocol/messages';
import type { AccessKeyCache } from './access-key-cache.js';
import type { Account, AccountResolver } from './accounts.js';

export interface ClusterAccountResolverDeps {
  readonly clock: Clock;
  readonly confirm: AccessKeyCache['confirm'];
  /** A client that acts as the user of a key. */
  readonly clientOf: (secret: RfsS3SecretProto) => DfsClient;
}

/** The accounts of one worker. All its requests with one key share one client. */
export class ClusterAccountResolver implements AccountResolver {
  private readonly deps: ClusterAccountResolverDeps;
  private readonly known = new Map<string, { readonly account: Account; readonly untilMs: number }>();

  constructor(deps: ClusterAccountResolverDeps) {
    this.deps = deps;
  }

  /** Throws FailureError when the namenodes are unavailable. */
  async find(accessKeyId: string): Promise<Account | undefined> {
    const { clock, confirm, clientOf } = this.deps;
    const requestedMs = clock.monotonicMs();
    const known = this.known.get(accessKeyId);
    if (known !== undefined && requestedMs < known.untilMs) return known.account;
    const confirmed = await confirm(accessKeyId);
    // Compares secrets again, because a `forget` notification can overtake the response that it invalidates.
    if (this.known.get(accessKeyId)?.account.secretKey !== confirmed?.secret.secretKey) this.forget(accessKeyId);
    if (confirmed === undefined) return undefined;
    const { secret, validMs } = confirmed;
    const { user, secretKey } = secret;
    const account = this.known.get(accessKeyId)?.account ?? { user, secretKey, client: clientOf(secret) };
    this.known.set(accessKeyId, { account, untilMs: requestedMs + validMs });
    return account;
  }

  /** Closes the client of a key. This also ends its running requests. */
  forget(accessKeyId: string): void {
    this.known.get(accessKeyId)?.account.client.close();
    this.known.delete(accessKeyId);
  }

  close(): void {
    for (const accessKeyId of this.known.keys()) this.forget(accessKeyId);
  }
}
