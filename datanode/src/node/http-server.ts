import { isWildcard } from '@rfs/base/address';
import {
  type Address,
  type Config,
  httpSchemeOf,
  isSecure,
  datanodeOptions as options,
  settingsOf,
} from '@rfs/base/config';
import { sitePolicyOf } from '@rfs/base/http';
import { openProcessMetrics } from '@rfs/base/metrics';
import { type HttpServer, httpPortsOf, openAuthenticator } from '@rfs/protocol/http';
import { datanodeBeans, openHttp } from '../endpoints/index.js';
import { SOFTWARE_VERSION } from '../reports/index.js';
import { type DatanodeBase, hostNameOf } from './base.js';
import type { DataLayer } from './data-layer.js';
import type { Disks } from './disks.js';
import { openWebHdfs } from './webhdfs.js';

/** Opens the HTTP ports: WebHDFS, JMX and metrics. `host` and `port` of the result are those that clients use. */
export async function openHttpServer(
  { config, env, lifecycle, metrics, latencies, failedLogins, groups, revocations }: DatanodeBase,
  { directories: { datanodeUuid }, failedDirectories }: Disks,
  data: DataLayer,
  addresses: { readonly data: Address; readonly ipc: Address },
): Promise<Address & Pick<HttpServer, 'httpPort' | 'httpsPort'>> {
  const { clock, log, user } = env;
  const { namenodes, counters } = data;
  const process = await openProcessMetrics(metrics, lifecycle, clock, () => config.get(options.dataDirs));
  const web = { http: config.get(options.httpAddress), https: config.get(options.httpsAddress) };
  const hostName = hostNameOf(config);
  const http = await lifecycle.open(
    'http server',
    () =>
      openHttp({
        ...httpPortsOf(config, web, env, lifecycle),
        authenticator: openAuthenticator(config, { user, host: hostName, clock, failedLogins, groups, revocations }),
        beans: (httpPort) =>
          datanodeBeans({
            uuid: datanodeUuid,
            namenodes,
            failedDirectories,
            counters,
            cache: data.cache,
            scans: () => data.pool?.scanners.counters,
            reconstructions: () => data.pool?.reconstructions.counters,
            latencies,
            process,
            monotonicMs: () => clock.monotonicMs(),
            version: SOFTWARE_VERSION,
            isSecure: isSecure(config),
            hostName,
            rpcPort: addresses.ipc.port,
            httpPort,
            dataPort: addresses.data.port,
            startedMs: clock.nowMs(),
            nowMs: () => clock.nowMs(),
          }),
        settings: () => settingsOf(config, options),
        metrics,
        ready: () => namenodes.namenodes.some((actor) => actor.isRegistered),
        logger: log,
        flight: env.flight && { ...env.flight, host: advertisedHost(config, env.flight.host) },
        sites: {
          ...sitePolicyOf(config, [hostName, web.http.host, web.https.host, addresses.data.host]),
          datanodeUuid,
        },
        plugins: [openWebHdfs(config, env, lifecycle, undefined, addresses.data.host, namenodes)],
      }),
    (opened) => opened.close(),
  );
  return { host: web[httpSchemeOf(config)].host, port: http.port, httpPort: http.httpPort, httpsPort: http.httpsPort };
}

/** The name under which clients reach a port that listens on `host`. */
function advertisedHost(config: Config, host: string): string {
  return isWildcard(host) ? (config.get(options.hostname) ?? host) : host;
}
