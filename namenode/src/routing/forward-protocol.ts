import { ANY_REQUEST_BYTES, type Protocol } from '@rfs/protocol/rpc';
import type { CallContext, ClientMethod } from '@rfs/protocol/service';
import { type ForwardedCallProto, ForwardProtocolMethods } from '../generated/forward.js';

/** The messages between namenodes of one group about client calls (proto/forward.proto). */
export const forwardProtocol: Protocol<typeof ForwardProtocolMethods> = {
  name: 'rfs.namenode.ForwardProtocol',
  version: 1,
  methods: ForwardProtocolMethods,
  largeRequests: { forward: ANY_REQUEST_BYTES, touchAccessTimes: ANY_REQUEST_BYTES },
};

/**
 * The code with which calls are refused if the namenode that forwards them is not, or no longer, a member of the group.
 */
export const NOT_A_MEMBER_CODE = 'UnregisteredNodeException';

/** The message with which a namenode passes on a call. `request` is the encoded request of the method. */
export function forwardedCallMessage(
  clusterId: string,
  member: number,
  method: ClientMethod,
  request: Uint8Array,
  context: CallContext,
): ForwardedCallProto {
  const { authMethod, groups, stateId } = context;
  return {
    clusterId,
    member,
    method,
    request,
    user: context.user,
    realUser: context.realUser,
    authMethod: authMethod === 'SIMPLE' ? undefined : authMethod,
    principal: context.principal,
    groups: groups && { names: [...groups] },
    qop: context.qop,
    clientId: context.clientId,
    callId: context.callId,
    retryCount: context.retryCount,
    resendCount: context.resendCount,
    clientAddress: context.clientAddress,
    callerContext: context.callerContext,
    stateId: stateId < 0 ? undefined : stateId,
    protocol: context.protocol,
    partEpoch: context.partEpoch,
    isPart: context.isPart,
  };
}
