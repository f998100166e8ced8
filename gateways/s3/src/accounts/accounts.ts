import type { DfsClient } from '@rfs/client/dfs';

/** The user to whom an access key belongs. */
export interface Account {
  readonly user: string;
  readonly secretKey: string;
  /** The client that acts as the key's user. `release` must be called once, when the request has ended. */
  acquire(): { readonly client: DfsClient; release(): void };
}

/** The sender of a request, before authentication. */
export interface UnauthenticatedCaller {
  readonly address: string;
  /** False when the caller has disconnected. */
  isPresent(): boolean;
}

/** Resolves access keys to accounts. */
export interface AccountResolver {
  /** Returns undefined for a key that is unknown, revoked or expired. */
  find(accessKeyId: string, caller: UnauthenticatedCaller): Promise<Account | undefined>;
}
