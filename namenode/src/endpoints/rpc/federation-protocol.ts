import type { ProtocolTable, RpcCall } from '@rfs/protocol/rpc';
import { federationProtocol, type GroupMethod, type Participant } from '../../federation/index.js';

/** Serves the calls of the other nameservices of a federation. */
export function addFederationProtocol(table: ProtocolTable, participant: Participant): void {
  const handlers = (Object.keys(federationProtocol.methods) as GroupMethod[]).map((method) => [
    method,
    (call: RpcCall<unknown>, request: never) => participant.call(method, request, call, call.span),
  ]);
  table.add(federationProtocol, Object.fromEntries(handlers));
}
