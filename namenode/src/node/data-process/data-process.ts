// The program of the data process. `launcher.ts` starts it.
import { clientOptions, loadConfig, namenodeOptions as options } from '@rfs/base/config';
import { Throttle } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import { Lifecycle } from '@rfs/base/lifecycle';
import { type LogFacts, type Logger, silentLogger } from '@rfs/base/log';
import { systemClock as clock, systemRandom } from '@rfs/base/system';
import { DfsClient } from '@rfs/client/dfs';
import { convertFile, copyToLostFound, NamenodeConnector } from '@rfs/client/moving';
import { REPLICATION_POLICY } from '@rfs/protocol/erasure-coding';
import { failure } from '@rfs/protocol/exceptions';
import { logIn } from '@rfs/protocol/rpc';
import { rpcAddress } from '../ports/addresses.js';
import type { Job, Reply, Request, Start } from './messages.js';

function reply(message: Reply): void {
  if (process.connected) process.send?.(message);
}

const logAt = (level: 'info' | 'warn' | 'error') => (message: string, facts?: LogFacts) =>
  reply({ level, message, facts });
const log: Logger = { ...silentLogger, info: logAt('info'), warn: logAt('warn'), error: logAt('error') };

/** Logs in as the namenode. Returns the function that carries out a job. */
function openJobs({ settings, user, rpcAddress: authority }: Start): (job: Job, stop: AbortSignal) => Promise<boolean> {
  const config = loadConfig({ ...clientOptions, ...options }, { properties: settings });
  const lifecycle = new Lifecycle(clock, log, config.get(options.closeTimeoutMs));
  const { credentials } = logIn(config, 'namenode', rpcAddress(config).host, { user, clock, log }, lifecycle);
  let throttle: Throttle | undefined;
  const connector = new NamenodeConnector(authority, { config, user, credentials }, clock, systemRandom());
  return async (job, stop) => {
    if (job.kind === 'convert') {
      // Conversions know this policy by its identity, which a message does not keep.
      const policy = job.policy.id === REPLICATION_POLICY.id ? REPLICATION_POLICY : job.policy;
      throttle ??= new Throttle(clock, job.bytesPerSecond);
      const advance = throttle.wait.bind(throttle);
      await convertFile(connector, job.file, { policy, replication: config.get(options.replication), stop, advance });
      return true;
    }
    const ofUser = { user: job.user, credentials: job.token ? credentials.withToken(job.token) : credentials };
    const clientOf = (asked?: string): DfsClient => {
      const login = asked === undefined ? { user, credentials } : ofUser;
      return new DfsClient({ ...login, authority, config, clock, random: systemRandom() });
    };
    const [superuser, caller] = [clientOf(), clientOf(job.user)];
    return copyToLostFound(job.file, { superuser, caller, log }).finally(() => {
      superuser.close();
      caller.close();
    });
  };
}

function serve(start: Start): void {
  const carryOut = openJobs(start);
  const running = new Map<number, AbortController>();
  process.on('message', async ({ id, job }: Request) => {
    if (job === undefined) return running.get(id)?.abort();
    const controller = new AbortController();
    running.set(id, controller);
    const result = await carryOut(job, controller.signal).catch((error: unknown) =>
      error instanceof FailureError ? error.failure : failure('IOException', String(error)),
    );
    running.delete(id);
    reply({ id, result });
  });
}

// Ctrl-C in a terminal reaches this process too, but the namenode ends it. The channel closes however the namenode ends.
process.on('SIGINT', () => undefined);
process.on('disconnect', () => process.exit(0));
process.once('message', serve);
