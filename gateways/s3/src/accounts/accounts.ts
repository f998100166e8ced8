import type { DfsClient } from '@rfs/client/dfs';

/** The user to whom an access key belongs. */
export interface Account {
  readonly user: string;
  readonly secretKey: string;
  /** The client that acts as the key's user. */
  readonly client: DfsClient;
}

/** Resolves access keys to accounts. */
export interface AccountResolver {
  /** Returns undefined for a key that is unknown, revoked or expired. The caller is not authenticated yet. */
  find(accessKeyId: string): Promise<Account | undefined>;
}
