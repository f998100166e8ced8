export {
  findMemberBroadcastRefusal,
  NameserviceLeaderCache,
  NOT_LEADER_REFUSAL,
  type SendToNamenode,
  unreachableNameserviceRefusal,
} from './leaders.js';
export {
  type FederationLinks,
  type FederationRpcHandlers,
  type FederationRpcMethod,
  type FederationRpcRequest,
  type FederationRpcResponse,
  federationProtocol,
  isCallOutcomeUnknown,
  isLeaderUnreachable,
  memberFromRpcAddress,
} from './protocol.js';
export { FederationRpcLinks } from './rpc-links.js';
