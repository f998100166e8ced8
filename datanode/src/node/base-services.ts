import { hostname } from 'node:os';
import { type Config, datanodeOptions as options } from '@rfs/base/config';
import type { Lifecycle } from '@rfs/base/lifecycle';
import { Metrics } from '@rfs/base/metrics';
import { monitorCertificateExpiry } from '@rfs/base/tls';
import { watchTokenRevocations } from '@rfs/client/dfs';
import { type DaemonCertificates, trustStoresOf, watchDaemonCertificates } from '@rfs/protocol/http';
import { FailedLoginRecorder, type GroupMapping, openGroupMapping } from '@rfs/protocol/users';
import type { OperationLatencies } from '../endpoints/index.js';
import { BlockAccessControl } from '../transfer/index.js';
import type { DatanodeEnv } from './env.js';
import { declareLatencyHistograms } from './metrics/latencies.js';
import { createAccessRefusalRecorder } from './metrics/metrics.js';
import { accessSettings } from './settings.js';

/** The services that all layers of a datanode share. */
export interface DatanodeBaseServices {
  readonly config: Config;
  readonly env: DatanodeEnv;
  readonly lifecycle: Lifecycle;
  /** For the disks and their locks, which are closed after `lifecycle`. The replica maps are saved in between. */
  readonly storageLifecycle: Lifecycle;
  readonly metrics: Metrics;
  readonly certificates: DaemonCertificates;
  readonly latencies: OperationLatencies;
  readonly failedLogins: FailedLoginRecorder;
  readonly groups: GroupMapping;
  readonly revocations: ReturnType<typeof watchTokenRevocations>;
  /** Checks block tokens, and the logins of the data port. */
  readonly access: BlockAccessControl;
}

/** Creates the metrics and the services for authentication and group mapping. */
export function openBaseServices(
  config: Config,
  env: DatanodeEnv,
  lifecycle: Lifecycle,
  storageLifecycle: Lifecycle,
): DatanodeBaseServices {
  const { clock, log } = env;
  const metrics = new Metrics();
  const certificates = watchDaemonCertificates(config, env, lifecycle);
  monitorCertificateExpiry(metrics, { certificates, clock, log }, lifecycle, trustStoresOf(config));
  const failedLogins = new FailedLoginRecorder(metrics, log, clock);
  const revocations = watchTokenRevocations(config, env, lifecycle);
  const access = new BlockAccessControl(
    { ...accessSettings(config), revocations },
    clock,
    createAccessRefusalRecorder(metrics, failedLogins),
  );
  const groups = openGroupMapping(config, clock, log);
  return {
    config,
    env,
    lifecycle,
    storageLifecycle,
    metrics,
    certificates,
    latencies: declareLatencyHistograms(metrics),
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
