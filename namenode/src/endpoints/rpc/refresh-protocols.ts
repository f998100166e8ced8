import type { Clock } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import { type Reconfiguration, reconfigurationCalls } from '@rfs/protocol/reconfiguration';
import {
  type Protocol,
  type ProtocolTable,
  protocols,
  type RpcCall,
  type RpcHandlers,
  type RpcMethodSet,
  withAuthorization,
} from '@rfs/protocol/rpc';
import type { ServiceAcls } from '@rfs/protocol/users';
import type { CallerResolver } from '../../clients/index.js';
import { type FederationLayer, type RefreshAuthSettings, Refreshed } from '../../federation/index.js';
import { coalesceRefreshes } from './refreshes.js';

const NOTHING = {};

export interface RefreshProtocolDeps {
  readonly callers: CallerResolver;
  readonly acls: ServiceAcls;
  readonly settings: Reconfiguration;
  readonly clock: Clock;
  /** Reloads the settings of this namenode only. */
  readonly refresh: RefreshAuthSettings;
  readonly federation: Pick<FederationLayer, 'refreshAll'>;
}

/**
 * Serves the protocols with which operators make a namenode read something again (hdfs dfsadmin -refresh...,
 * -reconfig). HDFS accepts a refresh from every user, who could then keep the cache of groups empty.
 */
export function addRefreshProtocols(table: ProtocolTable, deps: RefreshProtocolDeps): void {
  const { callers, acls, settings, clock, refresh, federation } = deps;
  const add = <Methods extends RpcMethodSet>(protocol: Protocol<Methods>, handlers: RpcHandlers<Methods>): void =>
    void table.add(protocol, withAuthorization(acls.namedOr(callers.superusers, protocol.name), handlers));
  // Refreshes all namenodes. Every namenode accepts every call, so a permission stays usable until all have revoked it.
  const refreshAll = coalesceRefreshes(clock, (what) => new Promise((done) => federation.refreshAll(what, done)));
  const everywhere = (what: Refreshed) => (call: RpcCall<typeof NOTHING>) => {
    const respond = (refusal: Failure | undefined): void =>
      refusal === undefined ? call.reply(NOTHING) : call.fail(refusal);
    refresh(what, (refusal) => (refusal === undefined ? refreshAll(what, respond) : respond(refusal)));
  };
  add(protocols.refreshUserMappings, {
    refreshUserToGroupsMappings: everywhere(Refreshed.GROUPS),
    refreshSuperUserGroupsConfiguration: everywhere(Refreshed.PROXY_USERS),
  });
  add(protocols.reconfiguration, reconfigurationCalls(settings));
  add(protocols.refreshAuthorizationPolicy, { refreshServiceAcl: everywhere(Refreshed.SERVICE_ACLS) });
  add(protocols.refreshCallQueue, { refreshCallQueue: everywhere(Refreshed.CALL_QUEUE) });
  // Hadoop's registry of refresh handlers that plug-ins register by name. It is empty in rfs.
  add(protocols.genericRefresh, {
    refresh: (call, { identifier }) => {
      const text = `Identifier '${identifier}' does not exist in RefreshRegistry. Valid options are: `;
      call.fail(failure('IllegalArgumentException', text));
    },
  });
}
