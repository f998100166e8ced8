import type { Config } from '@rfs/base/config';
import type { Clock } from '@rfs/base/env';
import { failure } from '@rfs/protocol/exceptions';
import { guarded, type ProtocolTable, protocols } from '@rfs/protocol/rpc';
import type { Impersonation, ServiceAcls } from '@rfs/protocol/users';
import { Reconfiguration } from '../../admin/index.js';
import type { Callers } from '../../clients/index.js';
import { CoalescedAction } from './coalesced-action.js';

const NOTHING = {};

export interface RefreshDeps {
  readonly callers: Callers;
  readonly impersonation: Impersonation;
  readonly acls: ServiceAcls;
  readonly settings: Reconfiguration;
  readonly clock: Clock;
  /** Reads the configuration again from its files. Throws ConfigError if it is invalid. */
  readonly reread: () => Config;
}

/**
 * Serves the protocols with which operators make a namenode read something again (hdfs dfsadmin -refresh...,
 * -reconfig).
 */
export function addRefreshProtocols(table: ProtocolTable, deps: RefreshDeps): void {
  const { callers, impersonation, acls, settings, clock, reread } = deps;
  const { superusers } = callers;
  // As in HDFS, every user may make these calls (NameNodeRpcServer). So they must not cost much, however many there are.
  const groups = new CoalescedAction(clock, async () => callers.refresh());
  const proxyUsers = new CoalescedAction(clock, () => impersonation.refresh(reread));
  const serviceAcls = new CoalescedAction(clock, () => acls.refresh(reread));
  table.add(protocols.refreshUserMappings, {
    refreshUserToGroupsMappings: (call) => groups.request(() => call.reply(NOTHING)),
    refreshSuperUserGroupsConfiguration: (call) =>
      proxyUsers.request((refusal) => {
        if (refusal === undefined) call.reply(NOTHING);
        else call.fail(refusal);
      }),
  });
  table.add(
    protocols.reconfiguration,
    guarded<typeof protocols.reconfiguration.methods>(superusers, {
      listReconfigurableProperties: (call) => call.reply({ name: [...Reconfiguration.properties] }),
      getReconfigurationStatus: (call) => call.reply({ ...settings.status, changes: [...settings.status.changes] }),
      startReconfiguration: (call) => {
        const refusal = settings.start();
        if (refusal === undefined) call.reply(NOTHING);
        else call.fail(refusal);
      },
    }),
  );
  table.add(protocols.refreshAuthorizationPolicy, {
    refreshServiceAcl: (call) =>
      serviceAcls.request((refusal) => {
        if (refusal === undefined) call.reply(NOTHING);
        else call.fail(refusal);
      }),
  });
  // There is no call queue whose rules could be changed.
  table.add(protocols.refreshCallQueue, { refreshCallQueue: (call) => call.reply(NOTHING) });
  // Hadoop's registry for things that plug-ins refresh by name. It is empty here.
  table.add(protocols.genericRefresh, {
    refresh: (call, { identifier }) => {
      const text = `Identifier '${identifier}' does not exist in RefreshRegistry. Valid options are: `;
      call.fail(failure('IllegalArgumentException', text));
    },
  });
}
