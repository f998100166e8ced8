import { parseAddress, requireAddress } from '@rfs/base/address';
import { type Address, type Config, datanodeOptions as options } from '@rfs/base/config';
import { Reconfiguration } from '@rfs/protocol/reconfiguration';
import {
  ProtocolTable,
  protocols,
  RpcServer,
  type RpcServerOptions,
  rpcLimitsFrom,
  rpcSecurityOptions,
} from '@rfs/protocol/rpc';
import {
  datanodeAccessList,
  datanodeOnlyPolicy,
  Impersonation,
  ServiceAcls,
  superuserPolicy,
  superuserRule,
} from '@rfs/protocol/users';
import {
  addClientDatanodeProtocol,
  addInterDatanodeProtocol,
  blockTokenAuthenticator,
  type IpcDeps,
} from '../../ipc/index.js';
import { type BlockPoolService, isLongestReplica } from '../../namenodes/index.js';
import { blockToProto } from '../../transfer/index.js';
import { type DatanodeBaseServices, hostNameOf } from '../base-services.js';
import type { DataLayer } from '../data-layer.js';
import { volumeLocations } from '../settings.js';
import type { BlockPool } from '../storage/block-pool.js';

/**
 * Opens the RPC port, for clients and other datanodes. Resolves to its address.
 * @param admin implements `dfsadmin -refreshNamenodes` and `-shutdownDatanode`
 */
export async function openIpcServer(
  base: DatanodeBaseServices,
  data: DataLayer,
  datanodeUuid: string,
  admin: Pick<IpcDeps, 'refreshNamenodes' | 'shutDown'>,
): Promise<Address> {
  const { config, env, lifecycle, groups, access } = base;
  const { clock, defer, log, reread } = env;
  const { namenodes, balancing } = data;
  const startedMs = clock.monotonicMs();
  const address = config.get(options.ipcAddress);
  const superusers = superuserRule(config, env.user);
  // The step runs even if the value is unchanged, because a failed disk may have been replaced.
  const steps = { [options.dataDirs.key]: (newer: Config) => useVolumes(newer, data.pool, namenodes) };
  const reconfiguration = new Reconfiguration({ config, options, reread, clock, log, steps });
  lifecycle.add('reconfiguration', () => reconfiguration.idle());
  // Like Apache's datanode, this datanode reads the service ACLs and proxy user rules only at startup.
  const acls = await ServiceAcls.open(config, groups, log);
  const operators = superuserPolicy(groups, superusers);
  const ipcNode: IpcDeps = {
    access,
    store: () => namenodes.store,
    rewriter: () => data.pool?.rewriter ?? null,
    superusers: operators,
    reconfigurers: acls.namedOr(operators, protocols.reconfiguration.name),
    datanodes: datanodeOnlyPolicy(
      groups,
      superusers,
      datanodeAccessList(config, options.interDatanodeAccess),
      options.interDatanodeAccess.key,
    ),
    settings: reconfiguration,
    ...admin,
    isLongestReplica: (replica) =>
      isLongestReplica(clock, namenodes.callersFor(replica).flat(), {
        block: blockToProto(replica),
        datanodeUuid,
      }),
    uptimeMs: () => clock.monotonicMs() - startedMs,
    pause: () => new Promise(defer),
    balancerBandwidth: () => balancing.bytesPerSecond,
    triggerReport: (incremental, namenode) => triggerReport(namenodes, incremental, namenode),
  };
  const rpc = await lifecycle.open(
    'rpc server',
    () => listenRpc(base, address, ipcNode, acls),
    (opened) => new Promise<void>((closed) => opened.close(closed)),
  );
  return { host: address.host, port: rpc.port };
}

async function listenRpc(
  base: DatanodeBaseServices,
  { host, port }: Address,
  node: IpcDeps,
  acls: ServiceAcls,
): Promise<RpcServer> {
  const { config, groups, failedLogins } = base;
  const {
    clock,
    log,
    credentials,
    platform: { network },
  } = base.env;
  const limits = rpcLimitsFrom(config);
  const { authorize } = await Impersonation.open(config, groups, log);
  const security = rpcSecurityOptions(config, {
    kind: 'datanode',
    host: hostNameOf(config),
    credentials,
    tokens: blockTokenAuthenticator(node),
    acls,
    failedLogins,
  });
  const table = new ProtocolTable();
  addClientDatanodeProtocol(table, node);
  addInterDatanodeProtocol(table, node);
  const onForcedClose: RpcServerOptions['onForcedClose'] = (close) => log.warn('closed a connection', close);
  const onFault = (method: string, error: Error): void => log.error('a call triggered a bug', { method, error });
  return new Promise((resolve, reject) => {
    RpcServer.listen(
      { host, port, table, clock, network, limits, authorize, onForcedClose, onFault, ...security },
      (result) => (result instanceof Error ? reject(result) : resolve(result)),
    );
  });
}

/** Adds and removes volumes to match `config`. Resolves to false if nothing changed. */
async function useVolumes(config: Config, pool: BlockPool | null, namenodes: BlockPoolService): Promise<boolean> {
  if (pool === null) throw new Error('This datanode has not contacted a namenode yet. Try again later, or restart it');
  const { added, removed, problems } = await pool.changeVolumes(volumeLocations(config));
  const isChanged = added.length + removed.length > 0;
  // A namenode removes a storage that is missing from a heartbeat only after a registration. A full report follows.
  if (isChanged) for (const actor of namenodes.namenodes) actor.registerAgain();
  if (problems.length > 0) throw new Error(problems.join('\n'));
  return isChanged;
}

function triggerReport(namenodes: BlockPoolService, incremental: boolean, namenode: string | undefined): boolean {
  const actors = namenodes.namenodes;
  const named = actors.filter(({ name }) => namenode === undefined || name === namenode);
  // Clients send the name that their resolver finds for the address. If no namenode has that name, compare only the
  // port.
  const port = parseAddress(namenode ?? '')?.port;
  const meant = named.length > 0 ? named : actors.filter(({ name }) => requireAddress(name).port === port);
  for (const actor of meant) {
    if (incremental) actor.triggerHeartbeat();
    else actor.triggerBlockReport();
  }
  return meant.length > 0;
}
