// The entry point of the data process, which `launcher.ts` starts.

import { clientOptions, loadConfig, namenodeOptions as options } from '@rfs/base/config';
import { BandwidthThrottler } from '@rfs/base/env';
import { Lifecycle } from '@rfs/base/lifecycle';
import { type LogFields, type Logger, silentLogger } from '@rfs/base/log';
import { systemClock as clock, systemRandom } from '@rfs/base/system';
import { serveParent } from '@rfs/base/threads';
import { convertFileEcPolicy, NamenodeConnector } from '@rfs/client/data-movement';
import { DfsClient } from '@rfs/client/dfs';
import type { LostFoundPlan } from '@rfs/client/repair';
import { rescueToLostFound } from '@rfs/client/repair';
import { REPLICATION_EC_POLICY } from '@rfs/protocol/erasure-coding';
import { logInDaemon } from '@rfs/protocol/rpc';
import { rpcAddress } from '../../environment/index.js';
import type { DataProcessJob, DataProcessMethods, DataProcessStartOptions } from './messages.js';

const logAt = (level: 'info' | 'warn' | 'error') => (message: string, facts?: LogFields) =>
  namenode.notify(level, message, facts);
const log: Logger = { ...silentLogger, info: logAt('info'), warn: logAt('warn'), error: logAt('error') };

/** Logs in as the namenode. Returns the function that executes a job. */
function openJobs({
  settings,
  user,
  rpcAddress: authority,
}: DataProcessStartOptions): (job: DataProcessJob, stop: AbortSignal) => Promise<LostFoundPlan | undefined> {
  const config = loadConfig({ ...clientOptions, ...options }, { properties: settings });
  const lifecycle = new Lifecycle(clock, log, config.get(options.closeTimeoutMs));
  const { credentials } = logInDaemon(config, 'namenode', rpcAddress(config).host, { user, clock, log }, lifecycle);
  let throttle: BandwidthThrottler | undefined;
  const connector = new NamenodeConnector(authority, { config, user, credentials }, clock, systemRandom());
  return async (job, stop) => {
    if (job.kind === 'convert') {
      // Conversions compare this policy by object identity, which a message does not preserve.
      const policy = job.policy.id === REPLICATION_EC_POLICY.id ? REPLICATION_EC_POLICY : job.policy;
      throttle ??= new BandwidthThrottler(clock, job.bytesPerSecond);
      const advance = throttle.wait.bind(throttle);
      await convertFileEcPolicy(connector, job.file, {
        policy,
        replication: config.get(options.replication),
        stop,
        advance,
      });
      return undefined;
    }
    const ofUser = { user: job.user, credentials: job.token ? credentials.withToken(job.token) : credentials };
    const caller = new DfsClient({ ...ofUser, authority, config, clock, random: systemRandom() });
    return rescueToLostFound(connector, caller, job.request).finally(() => caller.close());
  };
}

const running = new Map<number, AbortController>();
let execute: ReturnType<typeof openJobs>;
const namenode = serveParent<Logger>({
  start(start) {
    execute = openJobs(start);
  },
  run(id, job) {
    const controller = new AbortController();
    running.set(id, controller);
    return execute(job, controller.signal).finally(() => running.delete(id));
  },
  cancel: (id) => running.get(id)?.abort(),
} satisfies DataProcessMethods);
