import type { RfsCreateS3KeyResponseProto, RfsS3KeyProto, RfsS3SecretProto } from '@rfs/protocol/messages';
import type { NamenodeCalls } from '../namenodes/index.js';

/** The keys with which users sign requests to `rfs s3`. Apache's namenode does not have them. */
export class DfsS3Keys {
  private readonly namenodes: NamenodeCalls;

  constructor(namenodes: NamenodeCalls) {
    this.namenodes = namenodes;
  }

  /**
   * Creates a key for the caller or, as a superuser, for any user. A user can obtain the secret only from this
   * response.
   * @param lifetimeMs if omitted, the key does not expire
   */
  create(user?: string, lifetimeMs?: number): Promise<RfsCreateS3KeyResponseProto> {
    return this.namenodes.call('rfsCreateS3Key', { user, lifetimeMs });
  }

  /** The keys of a user, sorted by id. Without a user, a superuser gets all keys, and others get their own. */
  async *list(user?: string): AsyncGenerator<RfsS3KeyProto, void> {
    for (let startAfter: string | undefined; ;) {
      const { keys, nextAfter } = await this.namenodes.call('rfsListS3Keys', { user, startAfter });
      yield* keys;
      if (nextAfter === undefined) return;
      startAfter = nextAfter;
    }
  }

  /** Revokes a key. Allowed for its user and for superusers. Throws FileNotFoundException if there is no such key. */
  async revoke(accessKeyId: string): Promise<void> {
    await this.namenodes.call('rfsRevokeS3Key', { accessKeyId });
  }

  /**
   * Returns a key's secret, for gateways, which must be superusers. Undefined if the key is unknown, revoked or
   * expired.
   */
  async secretOf(accessKeyId: string): Promise<RfsS3SecretProto | undefined> {
    return (await this.namenodes.call('rfsGetS3Secret', { accessKeyId })).secret;
  }
}
