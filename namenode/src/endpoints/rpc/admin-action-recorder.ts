import { SafeModeActionProto as SafeModeAction } from '@rfs/protocol/messages';
import { type MessageOf, type Protocol, type ProtocolTable, protocols, type RpcMethodSet } from '@rfs/protocol/rpc';
import type { Identity } from '@rfs/protocol/service';
import { raftGroupProtocol } from '../../consensus/peers/index.js';

export interface AdminActionRecorderOptions {
  readonly leading: () => boolean;
  readonly record: (who: Identity, text: string) => void;
}

const SAFE_MODE: Readonly<Record<SafeModeAction, string | undefined>> = {
  [SafeModeAction.SAFEMODE_ENTER]: 'Turned safe mode on.',
  [SafeModeAction.SAFEMODE_LEAVE]: 'Turned safe mode off.',
  [SafeModeAction.SAFEMODE_FORCE_EXIT]: 'Forced the end of safe mode.',
  [SafeModeAction.SAFEMODE_GET]: undefined,
};

/**
 * Reports the successful calls with which superusers change the cluster, for the timeline. Calls that any user may
 * make are left out, because they could push all other events out.
 */
export function recordAdminActions(table: ProtocolTable, { leading, record }: AdminActionRecorderOptions): void {
  function on<Methods extends RpcMethodSet, Name extends keyof Methods & string>(
    protocol: Protocol<Methods>,
    name: Name,
    describe: (request: MessageOf<Methods[Name]['request']>) => string | undefined,
  ): void {
    table.before(protocol, name, (call, request) => {
      const text = describe(request);
      if (text !== undefined) call.onSuccess = () => record(call, text);
    });
  }
  on(protocols.client, 'setSafeMode', ({ action }) => SAFE_MODE[action]);
  on(protocols.client, 'refreshNodes', () => 'Refreshed the hosts files.');
  on(protocols.client, 'setBalancerBandwidth', ({ bandwidth }) => `Set the balancer's bandwidth to ${bandwidth} B/s.`);
  on(protocols.reconfiguration, 'startReconfiguration', () => 'Reloaded the settings of a namenode.');
  on(protocols.haService, 'transitionToActive', () => (leading() ? undefined : 'Transferred leadership.'));
  on(protocols.haService, 'transitionToStandby', () => (leading() ? 'Transferred leadership.' : undefined));
  // A follower responds to these calls only with the address of the leader.
  on(raftGroupProtocol, 'transfer', () => (leading() ? 'Transferred leadership.' : undefined));
  on(raftGroupProtocol, 'remove', ({ member }) => (leading() ? `Removed the member ${member}.` : undefined));
}
