import { promisify } from 'node:util';
import type { Config } from '@rfs/base/config';
import type { Lifecycle } from '@rfs/base/lifecycle';
import { failure } from '@rfs/protocol/exceptions';
import { ProtocolTable, protocols, type RpcServerStats } from '@rfs/protocol/rpc';
import { addRaftGroupProtocol, describeRaftGroup } from '../../consensus/peers/index.js';
import {
  addClientProtocol,
  addDatanodeProtocol,
  addHaProtocol,
  addOperatorToolProtocols,
  addRefreshProtocols,
  recordAdminActions,
  registerCallQueueMetrics,
  registerFederationMetrics,
  registerRemoteStoreMetrics,
} from '../../endpoints/index.js';
import type { NamenodeEnv } from '../../environment/index.js';
import { rpcAddress } from '../../environment/index.js';
import type { NamenodeCore } from '../core.js';
import type { NamenodeServices } from '../services/open-services.js';
import { createReconfiguration } from '../services/reconfiguration.js';
import { startRpcWorkers } from '../workers/rpc-workers.js';
import { clientPortOptions, openRpcPort } from './rpc-port.js';

/** Where an open port can be reached. */
export interface ListenAddress {
  readonly host: string;
  readonly port: number;
}

/** The RPC port of a namenode. */
export interface RpcEndpoint extends ListenAddress {
  readonly stats: Readonly<RpcServerStats>;
  connectionsByUser(): Record<string, number>;
  /**
   * Redirects clients to the other namenodes. Resolves when all clients have been notified, or after a short timeout.
   */
  retire(): Promise<void>;
}

/**
 * When clients are redirected, those that send nothing for this long are not waited for. The Go client renews its lease
 * every second.
 */
const RETIRE_MS = 1200;

/** Opens the RPC ports for every protocol that a namenode speaks. */
export async function openRpcServer(
  config: Config,
  env: NamenodeEnv,
  core: NamenodeCore,
  running: NamenodeServices,
  lifecycle: Lifecycle,
): Promise<RpcEndpoint> {
  const { clock, log, tracer } = env;
  const { machine, blocks, replicator, nodeMetrics, metrics } = core;
  const { callers, impersonation, racks, acls, failedLogins, refresh } = running;
  const { calls, datanodes, blockChanges, writerCheck } = running.services;
  const { scheduler, scans } = running.services.runtime;
  const { router, hedgedCalls, callQueue } = running.services.routing;
  const table = new ProtocolTable();
  addClientProtocol(table, calls.rpc);
  addDatanodeProtocol(table, datanodes, blockChanges, writerCheck, racks, running.datanodePolicy);
  addHaProtocol(table, core.takeover, callers.superusers);
  addRaftGroupProtocol(table, core, callers.superusers, () => datanodes.byRelease());
  addOperatorToolProtocols(table, {
    blockTokens: running.services.clients.blockTokens,
    datanodes,
    callers,
    listings: running.services.federation.blockListings,
  });
  const settings = createReconfiguration(config, env, running.services);
  addRefreshProtocols(table, { callers, acls, settings, clock, refresh, federation: running.services.federation });
  recordAdminActions(table, {
    leading: () => core.group.leading,
    record: ({ user }, text) => running.services.activity.timeline.recordAction(clock.nowMs(), user, text),
  });
  const { credentials } = env;
  const port = clientPortOptions(config, log, { credentials, tokens: running.services.tokens, acls, failedLogins });
  const workers = await startRpcWorkers(config, env, core, running, lifecycle);
  const server = await lifecycle.open(
    'rpc server',
    () =>
      openRpcPort(log, {
        ...port,
        table,
        clock,
        network: workers?.network,
        stateId: () => machine.appliedIndex,
        authorize: impersonation.authorize,
        onCall: nodeMetrics.onCall,
        tracer,
      }),
    (opened) => promisify(opened.close.bind(opened))(),
  );
  workers?.serve(server);
  nodeMetrics.watch({
    replication: replicator,
    groupId: core.clusterId,
    rpc: server,
    fetched: core.fetched,
    integrity: core.integrity,
    directories: core.directories,
    blocks,
    namespace: machine,
    replicaWaits: running.services.clients.waits,
    routing: router,
    hedgedCalls,
    scheduler,
    scans,
    cacheMonitor: running.services.clients.cacheMonitor,
    retention: running.services.active.retention,
    trial: running.services.active.trial,
    outdatedMembers: () => describeRaftGroup(core).nextVersion?.waitsFor.length ?? 0,
    clock,
  });
  registerCallQueueMetrics(metrics, callQueue);
  registerFederationMetrics(metrics, machine, blocks, running.services.federation);
  if (core.state.remote) registerRemoteStoreMetrics(metrics, core.state.remote);
  nodeMetrics.timeClients(running.services.activity.latencies);
  const leaving = failure('StandbyException', 'This namenode is stopping; use another one');
  return {
    host: rpcAddress(config).host,
    port: server.port,
    stats: server.stats,
    connectionsByUser: () =>
      Object.fromEntries(
        [...server.users.byUser].flatMap(([user, { connections }]) => (connections > 0 ? [[user, connections]] : [])),
      ),
    retire: () => new Promise((done) => server.retire(protocols.client.name, leaving, RETIRE_MS, done)),
  };
}
