import { hostname } from 'node:os';
import { formatAddress } from '@rfs/base/address';
import { type Config, s3Options as options } from '@rfs/base/config';
import { crossSitePolicyFromConfig } from '@rfs/base/http';
import { Lifecycle } from '@rfs/base/lifecycle';
import { Metrics, openProcessMetrics } from '@rfs/base/metrics';
import { maxWorkersForMemory, usableCores } from '@rfs/base/system';
import { WorkerPool } from '@rfs/base/threads';
import { monitorCertificateExpiry } from '@rfs/base/tls';
import { watchTokenRevocations } from '@rfs/client/dfs';
import {
  type HttpPlugin,
  httpPortsOf,
  openAuthenticator,
  openHttpServer,
  trustStoresOf,
  watchDaemonCertificates,
} from '@rfs/protocol/http';
import { FailedLoginRecorder, openGroupMapping } from '@rfs/protocol/users';
import { AccessKeyCache } from '../accounts/index.js';
import { RunningRequestCounter } from '../api/index.js';
import { GatewayHealthCheck } from './health.js';
import type { S3MainThreadCalls, WorkerCalls, WorkerData } from './s3-worker.js';
import { configuredBucketPaths, openDfsClients, type ThreadEnv } from './settings.js';

/** The dependencies of the gateway. */
export interface S3GatewayEnv extends ThreadEnv {
  /** Registers a function that reports whether a thread is hung. A normal process exit would wait for such a thread. */
  readonly mayHang: (isHeld: () => boolean) => void;
}

const WORKER = new URL('./s3-worker.js', import.meta.url);
const MAX_DEFAULT_WORKERS = 16;
/** The memory estimate for one worker's heap and buffers. */
const WORKER_BYTES = 256 << 20;
const WORKER_CLOSE_TIMEOUT_MS = 6000;
const CLOSE_TIMEOUT_MS = 7000;

/** Starts a gateway. It does not wait for the namenodes. Throws StartRefused and ConfigError. */
export async function startS3Gateway(config: Config, env: S3GatewayEnv): Promise<{ close(): Promise<void> }> {
  const lifecycle = new Lifecycle(env.clock, env.log, CLOSE_TIMEOUT_MS);
  try {
    await build(config, env, lifecycle);
    return { close: async () => void (await lifecycle.close()) };
  } catch (error) {
    await lifecycle.close();
    throw error;
  }
}

async function build(config: Config, env: S3GatewayEnv, lifecycle: Lifecycle): Promise<void> {
  const { clock, log } = env;
  const buckets = configuredBucketPaths(config);
  const { credentials, clientOf } = openDfsClients(config, env, lifecycle);
  const ownClient = clientOf(credentials.user ?? env.user, credentials);
  lifecycle.add('client', () => ownClient.close());
  const health = new GatewayHealthCheck(ownClient, clock);
  await health.refuseWithoutRights();

  const metrics = new Metrics();
  await openProcessMetrics(metrics, lifecycle, clock);
  const certificates = watchDaemonCertificates(config, { clock, log, credentials }, lifecycle);
  monitorCertificateExpiry(metrics, { certificates, clock, log }, lifecycle, trustStoresOf(config));
  const adminAddress = config.get(options.s3AdminAddress);
  const ports = { http: adminAddress, https: adminAddress };
  const { http, https } = httpPortsOf(config, ports, certificates);
  const authenticator = openAuthenticator(config, {
    user: env.user,
    host: hostname(),
    clock,
    failedLogins: new FailedLoginRecorder(metrics, log, clock),
    groups: openGroupMapping(config, clock, log),
    revocations: watchTokenRevocations(config, { ...env, user: ownClient.user, credentials }, lifecycle),
  });
  const sites = crossSitePolicyFromConfig(config, [hostname(), adminAddress.host]);
  const plugins = [adminRoutes(metrics, health)];
  const admin = await lifecycle.open(
    'admin port',
    () => openHttpServer({ ...(https ? { https } : { http }), authenticator, logger: log, sites, plugins }),
    (opened) => opened.close(),
  );

  const keys = new AccessKeyCache({
    clock,
    secretOf: (accessKeyId) => ownClient.s3Keys.secretOf(accessKeyId),
    onForgotten: (accessKeyId) => {
      for (const { channel } of pool.workers) channel.notify('forgetKey', accessKeyId);
    },
  });
  metrics.measure('rfs_s3_keys_in_use', 'Access keys recently used at this gateway', () => keys.size);
  const count =
    config.get(options.s3Workers) ?? Math.min(usableCores(), maxWorkersForMemory(WORKER_BYTES), MAX_DEFAULT_WORKERS);
  const data: WorkerData = { user: env.user, buckets, running: RunningRequestCounter.memory(count) };
  const pool: WorkerPool<S3MainThreadCalls, WorkerCalls> = await lifecycle.open(
    'workers',
    () =>
      WorkerPool.start<S3MainThreadCalls, WorkerCalls>({
        ...{ entry: WORKER, count, config, clock, log, metrics, closeTimeoutMs: WORKER_CLOSE_TIMEOUT_MS },
        data: () => data,
        calls: () => ({ confirmKey: (accessKeyId) => keys.confirm(accessKeyId) }),
      }),
    (opened) => opened.close(),
  );
  env.mayHang(() => pool.hangs);
  const address = config.get(options.s3Address);
  const scheme = https ? 'https' : 'http';
  const { port } = await lifecycle.open(
    's3 port',
    () => pool.listen(address, scheme),
    (opened) => opened.close(),
  );
  const endpoint = `${scheme}://${formatAddress({ ...address, port })}`;
  log.info('s3 gateway is listening', { endpoint, adminPort: admin.port, workers: count });
}

function adminRoutes(metrics: Metrics, health: GatewayHealthCheck): HttpPlugin {
  return (app) => {
    app.get('/metrics', async (_request, reply) => reply.type(metrics.contentType).send(await metrics.text()));
    app.get('/health', async (_request, reply) => {
      const reason = await health.problem();
      return reply.code(reason === undefined ? 200 : 503).send({ ready: reason === undefined, reason });
    });
  };
}
