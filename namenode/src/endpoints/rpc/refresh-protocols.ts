import type { Clock } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import { type Reconfiguration, reconfigurationCalls } from '@rfs/protocol/reconfiguration';
import { guarded, type ProtocolTable, protocols, type RpcCall } from '@rfs/protocol/rpc';
import type { Callers } from '../../clients/index.js';
import { type FederationLayer, type Refresh, Refreshed } from '../../federation/index.js';
import { coalesced } from './refreshes.js';

const NOTHING = {};

export interface RefreshDeps {
  readonly callers: Callers;
  readonly settings: Reconfiguration;
  readonly clock: Clock;
  /** In this namenode. */
  readonly refresh: Refresh;
  readonly federation: Pick<FederationLayer, 'refreshAll'>;
}

/**
 * Serves the protocols with which operators make a namenode read something again (hdfs dfsadmin -refresh...,
 * -reconfig).
 */
export function addRefreshProtocols(table: ProtocolTable, deps: RefreshDeps): void {
  const { callers, settings, clock, refresh, federation } = deps;
  const { superusers } = callers;
  // Any namenode takes any call, so a right that one of them keeps is not revoked.
  const refreshAll = coalesced(clock, (what) => new Promise((done) => federation.refreshAll(what, done)));
  const everywhere = (what: Refreshed) => (call: RpcCall<typeof NOTHING>) => {
    const answer = (refusal: Failure | undefined): void =>
      refusal === undefined ? call.reply(NOTHING) : call.fail(refusal);
    refresh(what, (refusal) => (refusal === undefined ? refreshAll(what, answer) : answer(refusal)));
  };
  table.add(protocols.refreshUserMappings, {
    refreshUserToGroupsMappings: everywhere(Refreshed.GROUPS),
    refreshSuperUserGroupsConfiguration: everywhere(Refreshed.PROXY_USERS),
  });
  table.add(
    protocols.reconfiguration,
    guarded<typeof protocols.reconfiguration.methods>(superusers, reconfigurationCalls(settings)),
  );
  table.add(protocols.refreshAuthorizationPolicy, { refreshServiceAcl: everywhere(Refreshed.SERVICE_ACLS) });
  table.add(protocols.refreshCallQueue, { refreshCallQueue: everywhere(Refreshed.CALL_QUEUE) });
  // Hadoop's registry for things that plug-ins refresh by name. It is empty here.
  table.add(protocols.genericRefresh, {
    refresh: (call, { identifier }) => {
      const text = `Identifier '${identifier}' does not exist in RefreshRegistry. Valid options are: `;
      call.fail(failure('IllegalArgumentException', text));
    },
  });
}
