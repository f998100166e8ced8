import { formatAddress } from '@rfs/base/address';
import { httpSchemeOf, namenodeOptions as options, settingsOf } from '@rfs/base/config';
import { sitePolicyOf } from '@rfs/base/http';
import type { Lifecycle } from '@rfs/base/lifecycle';
import { openProcessMetrics } from '@rfs/base/metrics';
import { type HttpAuthenticator, openAuthenticator } from '@rfs/protocol/http';
import { internalContext } from '../../clients/index.js';
import { describeGroup } from '../../consensus/peers/index.js';
import type { AdminApi } from '../../endpoints/index.js';
import { callQueueBeans, fsckEndpoint, hadoopPages, Nameservices, openHttp } from '../../endpoints/index.js';
import { whenReadable } from '../core.js';
import type { FeatureStatus, NamenodeFeature, ServingNamenode, StartedFeature } from '../feature.js';
import { missingRoute } from '../missing-features.js';
import { httpAddress } from './addresses.js';
import { adminApiOf } from './api.js';
import { openFsck } from './fsck.js';
import { httpHosts, httpPorts, peerRequests } from './http.js';
import { type Namenode, viewOf } from './namenode.js';
import type { ListenAddress } from './rpc-server.js';
import { webHdfs } from './webhdfs.js';

/** Starts the features, and opens the HTTP port: the admin API, Hadoop's pages, JMX, metrics, fsck and WebHDFS. */
export async function openHttpServer(
  namenode: Namenode,
  features: readonly NamenodeFeature[],
  lifecycle: Lifecycle,
): Promise<ListenAddress> {
  const { config, env, core, running, rpc } = namenode;
  const activity = await openProcessMetrics(core.metrics, lifecycle, env.clock, () => config.get(options.nameDirs));
  const started: StartedFeature[] = [];
  const view = viewOf(namenode, activity, () =>
    started.reduce<FeatureStatus>((all, each) => Object.assign(all, each.status?.()), {}),
  );
  const authenticator = authenticatorOf(namenode);
  const requestPeer = peerRequests(config, env, authenticator);
  const nameservices = new Nameservices({
    gatherer: running.services.federation.gatherer,
    clock: env.clock,
    requestPeer,
  });
  const { api, readTopReport, complete } = adminApiOf(namenode, { view, requestPeer, nameservices });
  const serving = servingNamenode(namenode, api, lifecycle);
  for (const feature of features) started.push((await feature.start?.(serving)) ?? {});
  const { plugin, paths, overviewAt } = complete(started);
  const fsck = openFsck(namenode, lifecycle);
  const plugins = [
    plugin,
    hadoopPages(view, () => settingsOf(config, { ...options, ...env.featureSettings })),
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
        awaitAdmission: (identity, isAbandoned) =>
          new Promise((resolve) =>
            running.services.routing.callQueue.awaitAdmission(
              { ...internalContext(identity.user), ...identity },
              isAbandoned,
              resolve,
            ),
          ),
        view,
        beans: callQueueBeans(running.services.routing.callQueue, rpc.port),
        readTopReport,
        overviewAt,
        routeAccess: features.flatMap((each) => each.routeAccess ?? []),
        missingRoute: (path) => missingRoute(path, features),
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

function servingNamenode(
  { config, env, core, running, rpc }: Namenode,
  api: AdminApi,
  lifecycle: Lifecycle,
): ServingNamenode {
  const { machine, blocks, group, metrics, state } = core;
  const {
    service,
    runtime: { proposer, scheduler, scans },
    federation,
  } = running.services;
  return {
    config,
    env,
    lifecycle,
    metrics,
    machine,
    service,
    rpcAddress: formatAddress(rpc),
    proposer,
    group,
    blocks,
    scheduler,
    scans,
    api,
    state: {
      location: () => state.location,
      whenDurable: (done) => whenReadable(core, done),
      backups: federation.backups,
      directories: () => core.directories.working,
      auditDenial: (operation, denial) => running.callers.gate?.auditDenial(operation, denial),
    },
  };
}
