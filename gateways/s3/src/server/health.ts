import type { Clock } from '@rfs/base/env';
import { FailureError, StartRefused } from '@rfs/base/failure';
import type { DfsClient } from '@rfs/client/dfs';

const TIMEOUT_MS = 2000;

/** A gateway is healthy when the namenodes respond to its key lookups. */
export class GatewayHealthCheck {
  private readonly client: DfsClient;
  private readonly clock: Clock;
  /** Health checks need no authentication, so concurrent checks share one lookup. */
  private lookup: Promise<Error | undefined> | undefined;

  constructor(client: DfsClient, clock: Clock) {
    this.client = client;
    this.clock = clock;
  }

  /** Why the gateway cannot serve; undefined when it can. */
  async problem(): Promise<string | undefined> {
    return (await this.check())?.message;
  }

  /** Throws StartRefused if the namenodes refuse the gateway. Namenodes that are not running yet are not an error. */
  async refuseWithoutRights(): Promise<void> {
    const error = await this.check();
    if (!(error instanceof FailureError) || error.failure.code !== 'AccessControlException') return;
    throw new StartRefused(
      `the namenodes deny ${this.client.user} access to the S3 keys: ${error.message}. Run the gateway as a ` +
        'superuser; in a secure cluster with rfs.tls.directory or rfs.s3.kerberos.principal',
    );
  }

  private check(): Promise<Error | undefined> {
    const lookup = this.lookup ?? this.lookUp();
    this.lookup = lookup;
    return new Promise((resolve) => {
      const timer = this.clock.setTimer(TIMEOUT_MS, () => resolve(new Error('no namenode responds')));
      void lookup.then(resolve).finally(() => timer.cancel());
    });
  }

  private async lookUp(): Promise<Error | undefined> {
    try {
      await this.client.s3Keys.secretOf('');
      return undefined;
    } catch (error) {
      return error as Error;
    } finally {
      this.lookup = undefined;
    }
  }
}
