import type { Failure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import { HAServiceStateProto } from '@rfs/protocol/messages';
import { type ProtocolTable, protocols, type RpcCall, withAuthorization } from '@rfs/protocol/rpc';
import type { ServicePolicy } from '@rfs/protocol/users';

/** The queries and commands that operators and failover tools can send to this node. */
export interface HaService {
  /** True while this node leads its Raft group. */
  readonly leading: boolean;
  /** Why the node cannot lead; undefined when it can. */
  readonly ineligibleReason: string | undefined;
  /** Why the node cannot do its work, leading or not; undefined while it can. */
  readonly fault: string | undefined;
  /** Makes this node the leader. The node is the leader when `done` is called without a refusal. */
  becomeActive(done: (refusal: Failure | undefined) => void): void;
  /** Makes another node the leader. That node is the leader when `done` is called without a refusal. */
  becomeStandby(done: (refusal: Failure | undefined) => void): void;
}

const NOTHING = {};

/**
 * Serves HAServiceProtocol. A follower reports that it is STANDBY and ready, because FailoverController refuses any
 * other target. Only ObserverReadProxyProvider is told OBSERVER (ClientProtocol.getHAServiceState). Transitions transfer the leadership: the
 * group always has one leader, so making one namenode standby makes another one active. Any user may ask for the
 * status.
 */
export function addHaProtocol(table: ProtocolTable, node: HaService, superusers: ServicePolicy): void {
  const ended = (call: RpcCall<object>) => (refusal: Failure | undefined) => {
    if (refusal === undefined) call.reply(NOTHING);
    else call.fail(refusal);
  };
  const adminCalls = withAuthorization<typeof protocols.haService.methods>(superusers, {
    monitorHealth: (call) => {
      if (node.fault === undefined) call.reply(NOTHING);
      else call.fail(failure('HealthCheckFailedException', node.fault));
    },
    transitionToActive: (call) => node.becomeActive(ended(call)),
    transitionToStandby: (call) => node.becomeStandby(ended(call)),
    transitionToObserver: (call) =>
      call.fail(
        failure('ServiceFailedException', 'The Raft group decides the roles; none can be made an observer manually.'),
      ),
  });
  table.add(protocols.haService, {
    ...adminCalls,
    getServiceStatus: (call) =>
      call.reply({
        state: node.leading ? HAServiceStateProto.ACTIVE : HAServiceStateProto.STANDBY,
        readyToBecomeActive: node.ineligibleReason === undefined,
        notReadyReason: node.ineligibleReason,
        rfsIsRfs: true,
      }),
  });
}
