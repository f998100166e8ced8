import { isLoopback, isWildcardAddress } from '@rfs/base/address';
import {
  type Address,
  type Config,
  httpSchemeOf,
  httpsOptions,
  isSecure,
  listEffectiveSettings,
  datanodeOptions as options,
  renderConfServlet,
} from '@rfs/base/config';
import { serveJmx } from '@rfs/base/jmx';
import { createSpnegoVerifier } from '@rfs/protocol/http';
import { datanodeBeans } from '../../endpoints/index.js';
import { type DatanodeIdentity, REPORTED_HADOOP_VERSION } from '../../namenodes/index.js';
import { type DatanodeBaseServices, hostNameOf } from '../base-services.js';
import type { DataLayer } from '../data-layer.js';
import { reportNativeAddonStatus } from '../metrics/addon-status.js';
import { hostResolverOf } from '../namenodes/namenode-discovery.js';
import type { Disks } from '../storage/disks.js';
import type { DatanodeWorkers, MainHttpServices } from '../worker/worker-data.js';

/**
 * Creates the main-thread services of the workers' HTTP servers: page content, and the authentication state that all
 * workers share. Throws StartRefused.
 * @param address is called only after all ports are open
 */
export async function openMainHttpServices(
  { config, env, lifecycle, metrics, latencies, failedLogins, groups }: DatanodeBaseServices,
  { directories: { datanodeUuid }, failedDirectories }: Disks,
  data: DataLayer,
  address: () => DatanodeIdentity,
): Promise<MainHttpServices> {
  const { clock, flight, platform } = env;
  const { namenodes, counters } = data;
  const process = await platform.openProcessMetrics(metrics, lifecycle, clock, () => config.get(options.dataDirs));
  reportNativeAddonStatus(metrics, env.log);
  const [hostName, startedMs] = [hostNameOf(config), clock.nowMs()];
  const negotiate = createSpnegoVerifier(config, hostName);
  const resolveHost = hostResolverOf(platform.network);
  const hosts = await Promise.all([...addressesOf(config).values()].map(({ host }) => resolveHost(host)));
  let beans: ReturnType<typeof datanodeBeans> | undefined;
  const makeBeans = ({ ipcPort, transferPort, infoPort, infoSecurePort }: DatanodeIdentity) =>
    datanodeBeans({
      ...{ namenodes, failedDirectories, counters, latencies, process, hostName, startedMs },
      uuid: datanodeUuid,
      cache: data.cache,
      scans: () => data.pool?.scanners.counters,
      reconstructions: () => data.pool?.reconstructions.counters,
      monotonicMs: () => clock.monotonicMs(),
      version: REPORTED_HADOOP_VERSION,
      isSecure: isSecure(config),
      rpcPort: ipcPort,
      httpPort: infoPort || infoSecurePort,
      dataPort: transferPort,
      nowMs: () => clock.nowMs(),
    });
  return {
    data: {
      datanodeUuid,
      user: env.user,
      flight: flight && { ...flight, host: advertisedHost(config, flight.host) },
      isOnLoopback: hosts.every((host) => host === undefined || isLoopback(host)),
      hasSpnego: negotiate !== undefined,
    },
    calls: {
      metrics: async () => ({ type: metrics.contentType, text: await metrics.text() }),
      jmx(query) {
        beans ??= makeBeans(address());
        return serveJmx(beans, undefined, query);
      },
      conf: (accept, name) => renderConfServlet(listEffectiveSettings(config, options), accept, name),
      slowTransfers: (range) => data.slowTransfers.list(range),
      isReady: () => namenodes.namenodes.some((actor) => actor.isRegistered),
      namenodes: () => namenodes.namenodes.map(({ name, nameservice }) => ({ name, nameservice })),
      negotiate: (token) => (negotiate as NonNullable<typeof negotiate>)(token),
      groupsOf: (user) => new Promise((done) => groups.resolve(user, done)),
      loginFailed: (login) => failedLogins.record(login),
    },
  };
}

/** Opens the HTTP ports, whose connections go to the workers. `host` and `port` of the result are those that clients use. */
export async function openHttpPorts(
  { config, lifecycle }: DatanodeBaseServices,
  threads: DatanodeWorkers,
): Promise<Address & { readonly httpPort: number; readonly httpsPort: number }> {
  lifecycle.add('http requests', async () => {
    await Promise.allSettled(threads.workers.map(({ channel }) => channel.call('closeHttp')));
  });
  const addresses = addressesOf(config);
  const ports = { http: 0, https: 0 };
  for (const [scheme, address] of addresses) {
    const listener = await lifecycle.open(
      `${scheme} port`,
      () => threads.listen(address, scheme),
      (opened) => opened.close(),
    );
    ports[scheme] = listener.port;
  }
  const { host } = addresses.get(httpSchemeOf(config)) as Address;
  return { host, port: ports.http || ports.https, httpPort: ports.http, httpsPort: ports.https };
}

/** The ports that dfs.http.policy requires. */
function addressesOf(config: Config): ReadonlyMap<'http' | 'https', Address> {
  const policy = config.get(httpsOptions.httpPolicy);
  const addresses = new Map<'http' | 'https', Address>();
  if (policy !== 'HTTPS_ONLY') addresses.set('http', config.get(options.httpAddress));
  if (policy !== 'HTTP_ONLY') addresses.set('https', config.get(options.httpsAddress));
  return addresses;
}

/** The name under which clients reach a port that listens on `host`. */
function advertisedHost(config: Config, host: string): string {
  return isWildcardAddress(host) ? (config.get(options.hostname) ?? host) : host;
}
