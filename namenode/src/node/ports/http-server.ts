import { formatAddress } from '@rfs/base/address';
import {
  httpSchemeOf,
  listEffectiveSettings,
  namenodeOptions as options,
  storeCertificatePaths,
} from '@rfs/base/config';
import { crossSitePolicyFromConfig } from '@rfs/base/http';
import type { Lifecycle } from '@rfs/base/lifecycle';
import { openProcessMetrics } from '@rfs/base/metrics';
import { monitorCertificateExpiry } from '@rfs/base/tls';
import { type HttpAuthenticator, openAuthenticator, trustStoresOf } from '@rfs/protocol/http';
import { internalCallContext } from '../../clients/index.js';
import { describeRaftGroup } from '../../consensus/peers/index.js';
import type { AdminApi } from '../../endpoints/index.js';
import {
  callQueueBeans,
  confAndTopologyPages,
  fsckEndpoint,
  NameserviceHttpClient,
  openNamenodeHttpPort,
} from '../../endpoints/index.js';
import { httpAddress } from '../../environment/index.js';
import { flushStoreForReaders } from '../core.js';
import type { FeatureStartContext, FeatureStatus, NamenodeFeature, StartedFeature } from '../feature.js';
import { missingFeatureRouteRefusal } from '../missing-features.js';
import { adminApiOf } from './api.js';
import { openFsck } from './fsck.js';
import { createPeerHttpSender, httpHosts, httpPorts } from './http.js';
import { createNamenodeStatusView, type Namenode } from './namenode.js';
import type { ListenAddress } from './rpc-server.js';
import { createWebHdfsPlugin } from './webhdfs.js';

/** Starts the features, and opens the HTTP port: the admin API, Hadoop's pages, JMX, metrics, fsck and WebHDFS. */
export async function openHttpServer(
  namenode: Namenode,
  features: readonly NamenodeFeature[],
  lifecycle: Lifecycle,
): Promise<ListenAddress> {
  const { config, env, core, running, rpc } = namenode;
  const activity = await openProcessMetrics(core.metrics, lifecycle, env.clock, () => config.get(options.nameDirs));
  const { ca, cert } = storeCertificatePaths(config.get(options.store));
  monitorCertificateExpiry(core.metrics, env, lifecycle, {
    ...trustStoresOf(config),
    'store-ca': { path: ca },
    store: { path: cert },
  });
  const started: StartedFeature[] = [];
  const view = createNamenodeStatusView(namenode, activity, () =>
    started.reduce<FeatureStatus>((all, each) => Object.assign(all, each.status?.()), {}),
  );
  const authenticator = authenticatorOf(namenode);
  const requestPeer = createPeerHttpSender(config, env, authenticator);
  const nameservices = new NameserviceHttpClient({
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
    confAndTopologyPages(view, () => listEffectiveSettings(config, { ...options, ...env.featureSettings })),
    fsckEndpoint({ start: (request, output) => fsck.start(request, output), nameservices }),
    createWebHdfsPlugin(config, env, {
      service: running.services.calls.queued,
      blocks: core.blocks,
      authenticator,
      otherPaths: paths,
      rpcAddress: formatAddress(rpc),
    }),
  ];
  // A console continues with another namenode when the one that has served it stops.
  const consoles = () =>
    describeRaftGroup(core).members.map(({ member }) => `${httpSchemeOf(config)}://${member.http}`);
  const httpServer = await lifecycle.open(
    'http server',
    () =>
      openNamenodeHttpPort({
        ...httpPorts(config, env),
        authenticator,
        awaitAdmission: (identity, isAbandoned) =>
          new Promise((resolve) =>
            running.services.routing.callQueue.awaitAdmission(
              { ...internalCallContext(identity.user), ...identity },
              isAbandoned,
              resolve,
            ),
          ),
        view,
        beans: callQueueBeans(running.services.routing.callQueue, rpc.port),
        readTopReport,
        overviewAt,
        routeAccess: features.flatMap((each) => each.routeAccess ?? []),
        missingRoute: (path) => missingFeatureRouteRefusal(path, features),
        metrics: core.metrics,
        logger: env.log,
        sites: crossSitePolicyFromConfig(config, httpHosts(config), consoles),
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
): FeatureStartContext {
  const { machine, blocks, group, metrics, state } = core;
  const {
    calls,
    runtime: { proposer, scheduler, scans },
    federation,
  } = running.services;
  return {
    config,
    env,
    lifecycle,
    metrics,
    machine,
    service: calls.queued,
    rpcAddress: formatAddress(rpc),
    proposer,
    group,
    blocks,
    scheduler,
    scans,
    api,
    state: {
      location: () => state.location,
      whenDurable: (done) => flushStoreForReaders(core, done),
      reportReadError: core.reportReadError,
      backups: federation.backups,
      directories: () => core.directories.working,
      auditDenial: (operation, denial) => running.callers.gate?.auditDenial(operation, denial),
    },
  };
}
