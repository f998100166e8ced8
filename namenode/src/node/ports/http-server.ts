import { formatAddress } from '@rfs/base/address';
import { httpSchemeOf, namenodeOptions as options, settingsOf } from '@rfs/base/config';
import { sitePolicyOf } from '@rfs/base/http';
import type { Lifecycle } from '@rfs/base/lifecycle';
import { openProcessMetrics } from '@rfs/base/metrics';
import { type HttpAuthenticator, openAuthenticator } from '@rfs/protocol/http';
import { internalContext } from '../../clients/index.js';
import { describeGroup } from '../../consensus/peers/index.js';
import { callQueueBeans, fsckEndpoint, hadoopPages, Nameservices, openHttp, Pages } from '../../endpoints/index.js';
import type { DataProcess } from '../data-process/index.js';
import { httpAddress } from './addresses.js';
import { consoleOf } from './console.js';
import { openFsck } from './fsck.js';
import { httpHosts, httpPorts, peerRequests } from './http.js';
import { type Namenode, viewOf } from './namenode.js';
import type { ListenAddress } from './rpc-server.js';
import { webHdfs } from './webhdfs.js';

/** Opens the HTTP port: the console, Hadoop's pages, JMX, metrics, fsck and WebHDFS. */
export async function openHttpServer(
  namenode: Namenode,
  dataProcess: DataProcess,
  lifecycle: Lifecycle,
): Promise<ListenAddress> {
  const { config, env, core, running, rpc } = namenode;
  const activity = await openProcessMetrics(core.metrics, lifecycle, env.clock, () => config.get(options.nameDirs));
  const view = viewOf(namenode, activity);
  const authenticator = authenticatorOf(namenode);
  const askPeer = peerRequests(config, env, authenticator);
  const nameservices = new Nameservices({ gatherer: running.services.federation.gatherer, clock: env.clock, askPeer });
  const pages = env.consoleDirectory === undefined ? undefined : await Pages.load(env.consoleDirectory);
  const { plugin, paths, readTopReport } = consoleOf(namenode, { view, askPeer, nameservices, pages });
  const fsck = openFsck(namenode, dataProcess);
  const plugins = [
    plugin,
    hadoopPages(view, () => settingsOf(config, options)),
    fsckEndpoint({ start: (request, output) => fsck.start(request, output), nameservices }),
    webHdfs(config, env, {
      service: running.services.service,
      blocks: core.blocks,
      authenticator,
      otherPaths: paths,
      rpcAddress: formatAddress(rpc),
    }),
  ];
  // A console continues with another namenode when the one that has served it stops.
  const consoles = () => describeGroup(core).members.map(({ member }) => `${httpSchemeOf(config)}://${member.http}`);
  const httpServer = await lifecycle.open(
    'http server',
    () =>
      openHttp({
        ...httpPorts(config, env, lifecycle),
        authenticator,
        awaitTurn: (identity) =>
          new Promise((resolve) =>
            running.services.routing.callQueue.awaitTurn({ ...internalContext(identity.user), ...identity }, resolve),
          ),
        view,
        beans: callQueueBeans(running.services.routing.callQueue, rpc.port),
        readTopReport,
        overviewAt: pages === undefined ? '/' : '/plain',
        metrics: core.metrics,
        logger: env.log,
        sites: sitePolicyOf(config, httpHosts(config), consoles),
        plugins,
      }),
    (opened) => opened.close(),
  );
  return { host: httpAddress(config).host, port: httpServer.port };
}

function authenticatorOf({ config, env, core, running }: Namenode): HttpAuthenticator {
  return openAuthenticator(config, {
    user: env.user,
    host: httpHosts(config)[0],
    clock: env.clock,
    failedLogins: running.failedLogins,
    groups: running.callers.groups,
    authorize: running.impersonation.authorize,
    tokens: running.services.tokens,
    cookieKeyOf: (interval) => core.secret.deriveKey('http cookie', interval),
  });
}
