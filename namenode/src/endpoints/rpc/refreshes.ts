import { type Config, ConfigError } from '@rfs/base/config';
import type { Clock } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import type { Impersonation, ServiceAcls } from '@rfs/protocol/users';
import type { CallerResolver } from '../../clients/index.js';
import { type RefreshAuthSettings, Refreshed } from '../../federation/index.js';
import { CoalescedAction } from './coalesced-action.js';

export interface SettingsRefreshDeps {
  readonly callers: CallerResolver;
  readonly impersonation: Impersonation;
  readonly acls: ServiceAcls;
  readonly clock: Clock;
  /** Applies the configuration to the call queue. Throws ConfigError. */
  readonly configureCallQueue: (config: Config) => void;
  /** Reads the configuration again from its files. Throws ConfigError if it is invalid. */
  readonly reread: () => Config;
}

/** Reloads the authorization and call queue settings of this namenode. */
export function createLocalSettingsRefresh({
  callers,
  impersonation,
  acls,
  clock,
  reread,
  configureCallQueue,
}: SettingsRefreshDeps): RefreshAuthSettings {
  return coalesceRefreshes(clock, async (what) => {
    if (what === Refreshed.PROXY_USERS) return impersonation.refresh(reread);
    if (what === Refreshed.SERVICE_ACLS) return acls.refresh(reread);
    try {
      if (what === Refreshed.CALL_QUEUE) configureCallQueue(reread());
      else callers.refresh();
      return undefined;
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      return failure('IOException', error.message);
    }
  });
}

/** Coalesces concurrent requests for a refresh. */
export function coalesceRefreshes(
  clock: Clock,
  refresh: (what: Refreshed) => Promise<Failure | undefined>,
): RefreshAuthSettings {
  const actions = new Map(
    Object.values(Refreshed).map((what) => [what, new CoalescedAction(clock, () => refresh(what))]),
  );
  return (what, done) => {
    const action = actions.get(what);
    if (action === undefined) done(failure('IOException', `This namenode cannot refresh number ${what}`));
    else action.request(done);
  };
}
