import { datanodeOptions as options } from '@rfs/base/config';
import { crossSitePolicyFromConfig } from '@rfs/base/http';
import {
  type HttpServerOptions,
  httpPortsOf,
  openAuthenticator,
  openWorkerHttpServer,
  type WorkerHttpServer,
  watchDaemonCertificates,
} from '@rfs/protocol/http';
import { logInDaemon } from '@rfs/protocol/rpc';
import { datanodeMonitoringRoutes } from '../../endpoints/index.js';
import type { DataWorker } from '../../workers/index.js';
import { hostNameOf } from '../base-services.js';
import type { DatanodeEnv } from '../env.js';
import { openWebHdfs } from './webhdfs.js';
import type { DatanodeWorkerContext } from './worker-data.js';

/** The share of the shutdown timeout for draining requests. The rest is for closing replicas and disks. */
const DRAIN_MS = 1000;

/** A worker's HTTP server: WebHDFS, and the pages whose contents the main thread has. Throws StartRefused. */
export function openHttpServer(
  context: DatanodeWorkerContext,
  env: Pick<DatanodeEnv, 'clock' | 'random' | 'tracer'>,
  { localReads, revocations }: DataWorker,
): Promise<WorkerHttpServer> {
  const { config, log, lifecycle, main } = context;
  const { datanodeUuid, user, flight, isOnLoopback, hasSpnego } = context.data.http;
  const { clock } = env;
  const host = hostNameOf(config);
  const { credentials } = logInDaemon(config, 'datanode', host, { user, clock, log }, lifecycle);
  const certificates = watchDaemonCertificates(config, { clock, log, credentials }, lifecycle);
  const addresses = { http: config.get(options.httpAddress), https: config.get(options.httpsAddress) };
  const ownHosts = [host, addresses.http.host, addresses.https.host, config.get(options.dataAddress).host];
  const server: HttpServerOptions = {
    ...httpPortsOf(config, addresses, certificates),
    authenticator: openAuthenticator(config, {
      ...{ user, host, clock, revocations },
      failedLogins: { record: (login) => main.notify('loginFailed', login) },
      groups: { resolve: (name, done) => void main.call('groupsOf', name).then(done) },
      negotiate: hasSpnego ? (token) => main.call('negotiate', token) : undefined,
    }),
    logger: log,
    sites: { ...crossSitePolicyFromConfig(config, ownHosts), datanodeUuid, isOnLoopback },
    plugins: [datanodeMonitoringRoutes(main, flight), openWebHdfs(context, { ...env, credentials }, localReads)],
  };
  return openWorkerHttpServer(server, clock, DRAIN_MS);
}
