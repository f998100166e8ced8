import { promisify } from 'node:util';
import { formatAddress } from '@rfs/base/address';
import { type Config, namenodeOptions as options } from '@rfs/base/config';
import { StartRefused } from '@rfs/base/failure';
import { crossSitePolicyFromConfig } from '@rfs/base/http';
import { Lifecycle } from '@rfs/base/lifecycle';
import { Metrics, openProcessMetrics } from '@rfs/base/metrics';
import { monitorCertificateExpiry } from '@rfs/base/tls';
import { watchTokenRevocations } from '@rfs/client/dfs';
import { openAuthenticator, trustStoresOf } from '@rfs/protocol/http';
import { ProtocolTable, rpcLimitsFrom, rpcSecurityOptions } from '@rfs/protocol/rpc';
import {
  FailedLoginRecorder,
  openGroupMapping,
  ServiceAcls,
  superuserPolicy,
  superuserRule,
} from '@rfs/protocol/users';
import { addRaftGroupProtocol } from '../consensus/peers/index.js';
import { addHaProtocol, NamenodeMetrics, openNamenodeHttpPort } from '../endpoints/index.js';
import type { NamenodeEnv, NodeConfig } from '../environment/index.js';
import { httpAddress, rpcAddress } from '../environment/index.js';
import { NEWEST_LOG_VERSION } from '../namespace/index.js';
import { openIntegrityHistory, openNameDirectories } from '../storage/index.js';
import { logInMember } from './login.js';
import { mustRejoinRaftGroup } from './member/conflicting-groups.js';
import { openRaftMember, startRaftGroupJoiner } from './member/group.js';
import { withJournalRepair } from './member/journal-repair.js';
import type { RunningNamenode } from './node.js';
import { httpHosts, httpPorts } from './ports/http.js';
import { openPeerServer } from './ports/peer-server.js';
import { openRpcPort } from './ports/rpc-port.js';

/**
 * Builds a journal node: a member that votes and keeps the journal but has no namespace. If it is elected, it leads
 * only until it has transferred leadership. Its components close in reverse order. Resolves when its ports are open.
 * Throws StartRefused if no other members are configured.
 */
export function startJournalNode(config: Config, system: NamenodeEnv): Promise<RunningNamenode> {
  return withJournalRepair(config, system, (nodeConfig) => startMember(config, system, nodeConfig));
}

async function startMember(config: Config, system: NamenodeEnv, nodeConfig: NodeConfig): Promise<RunningNamenode> {
  const { clock, log } = system;
  if (nodeConfig.contacts.length === 0) {
    throw new StartRefused(`a journal node needs namenodes in its group, but ${options.peers.key} names none`);
  }
  const lifecycle = new Lifecycle(clock, log, config.get(options.closeTimeoutMs));
  const env = await logInMember(config, system, lifecycle);
  const giveUp = async (refusal: unknown): Promise<never> => {
    await lifecycle.close();
    throw refusal;
  };
  const directories = await openNameDirectories(config, env, lifecycle).catch(giveUp);
  const metrics = new Metrics();
  const nodeMetrics = new NamenodeMetrics(metrics);
  const base = {
    directories,
    history: openIntegrityHistory(directories.first, env, lifecycle),
    observer: nodeMetrics,
    bootstraps: false,
    bootstrap: () => {
      throw new StartRefused('a journal node cannot create a cluster');
    },
    isRestorePending: () => false,
    versions: { known: NEWEST_LOG_VERSION, valid: undefined },
  };
  const deps = await openRaftMember(config, env, nodeConfig, base, lifecycle).catch(giveUp);
  const { replicator, group } = deps;
  directories.start();

  const table = new ProtocolTable();
  const failedLogins = new FailedLoginRecorder(metrics, log, clock);
  const groups = openGroupMapping(config, clock, log);
  const superusers = superuserPolicy(groups, superuserRule(config, env.user));
  addRaftGroupProtocol(table, deps, superusers, () => []);
  addHaProtocol(table, deps.takeover, superusers);
  const { bindHost, port, host } = rpcAddress(config);
  const security = rpcSecurityOptions(config, {
    kind: 'namenode',
    host,
    credentials: env.credentials,
    acls: await ServiceAcls.open(config, groups, log),
    failedLogins,
  });
  const server = await lifecycle.open(
    'rpc server',
    () =>
      openRpcPort(log, {
        host: bindHost,
        port,
        table,
        clock,
        onCall: nodeMetrics.onCall,
        limits: rpcLimitsFrom(config),
        ...security,
      }),
    (opened) => promisify(opened.close.bind(opened))(),
  );
  const member = await openPeerServer(config, env, deps, { onCall: nodeMetrics.onCall }, lifecycle);
  await openProcessMetrics(metrics, lifecycle, clock, () => config.get(options.nameDirs));
  monitorCertificateExpiry(metrics, env, lifecycle, trustStoresOf(config));
  nodeMetrics.watchGroup({
    replication: replicator,
    groupId: deps.clusterId,
    rpc: server,
    fetched: deps.fetched,
    integrity: deps.integrity,
    directories,
  });
  const web = httpAddress(config);
  const httpServer = await lifecycle.open(
    'http server',
    () =>
      openNamenodeHttpPort({
        ...httpPorts(config, env),
        authenticator: openAuthenticator(config, {
          user: env.user,
          host: httpHosts(config)[0],
          clock,
          failedLogins,
          groups,
          revocations: watchTokenRevocations(config, env, lifecycle),
        }),
        health: () => ({
          ready: group.members.length > 0 && group.fault === undefined,
          role: 'journal',
          votes: group.votes,
          fault: group.fault,
          appliedIndex: replicator.appliedIndex,
        }),
        metrics,
        logger: log,
        sites: crossSitePolicyFromConfig(config, httpHosts(config)),
      }),
    (opened) => opened.close(),
  );
  const joining = startRaftGroupJoiner(
    config,
    env,
    deps,
    { rpc: server.port, http: httpServer.port, member },
    lifecycle,
  );
  // A journal node is never restored, so this check can only refuse the start.
  await mustRejoinRaftGroup(env, deps).catch(giveUp);
  if (!replicator.mustJoin) replicator.start(() => undefined);
  deps.membershipManager.start();
  deps.rivals.start();
  joining.start();
  log.info('journal node is ready', {
    rpc: formatAddress({ host, port: server.port }),
    http: formatAddress({ host: web.host, port: httpServer.port }),
    directory: directories.journal,
  });
  return {
    rpc: { host, port: server.port },
    http: { host: web.host, port: httpServer.port },
    close: async () => {
      await lifecycle.close();
    },
  };
}
