import { hostname } from 'node:os';
import { type Config, datanodeOptions as options } from '@rfs/base/config';
import type { Lifecycle } from '@rfs/base/lifecycle';
import { Metrics } from '@rfs/base/metrics';
import { watchRevocations } from '@rfs/client/dfs';
import { FailedLogins, type GroupMapping, openGroups } from '@rfs/protocol/users';
import type { Latencies } from '../endpoints/index.js';
import { AccessControl } from '../transfer/index.js';
import type { DatanodeEnv } from './env.js';
import { declareLatencies } from './latencies.js';
import { recordRefusals } from './metrics.js';
import { accessSettings } from './settings.js';

/** The services that all layers of a datanode share. */
export interface DatanodeBase {
  readonly config: Config;
  readonly env: DatanodeEnv;
  readonly lifecycle: Lifecycle;
  /** For the disks and their locks, which are closed after `lifecycle`. The replica maps are saved in between. */
  readonly storageLifecycle: Lifecycle;
  readonly metrics: Metrics;
  readonly latencies: Latencies;
  readonly failedLogins: FailedLogins;
  readonly groups: GroupMapping;
  readonly revocations: ReturnType<typeof watchRevocations>;
  /** Checks block tokens, and the logins of the data port. */
  readonly access: AccessControl;
}

/** Creates the metrics and the services for authentication and group mapping. */
export function openBase(
  config: Config,
  env: DatanodeEnv,
  lifecycle: Lifecycle,
  storageLifecycle: Lifecycle,
): DatanodeBase {
  const { clock, log } = env;
  const metrics = new Metrics();
  const failedLogins = new FailedLogins(metrics, log, clock);
  const revocations = watchRevocations(config, env, lifecycle);
  const access = new AccessControl(
    { ...accessSettings(config), revocations },
    clock,
    recordRefusals(metrics, failedLogins),
  );
  const groups = openGroups(config, clock, log);
  return {
    config,
    env,
    lifecycle,
    storageLifecycle,
    metrics,
    latencies: declareLatencies(metrics),
    failedLogins,
    groups,
    revocations,
    access,
  };
}

/** The name that the datanode registers with, and that its Kerberos principal has. */
export function hostNameOf(config: Config): string {
  return config.get(options.hostname) ?? hostname();
}
