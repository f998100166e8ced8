import type { ProtocolTable, RpcCall } from '@rfs/protocol/rpc';
import { type FederationParticipant, type FederationRpcMethod, federationProtocol } from '../../federation/index.js';

/** Serves the calls of the other nameservices of a federation. */
export function addFederationProtocol(table: ProtocolTable, participant: FederationParticipant): void {
  const handlers = (Object.keys(federationProtocol.methods) as FederationRpcMethod[]).map((method) => [
    method,
    (call: RpcCall<unknown>, request: never) => participant.call(method, request, call, call.span),
  ]);
  table.add(federationProtocol, Object.fromEntries(handlers));
}
