import { type MessageOf, type ProtocolTable, protocols, type RpcCall, type RpcHandlers } from '@rfs/protocol/rpc';
import type { ClientMethod, ClientService, RequestOf, ResponseOf } from '@rfs/protocol/service';

type ClientMethods = typeof protocols.client.methods;

/** Serves ClientProtocol: every call goes to the one service contract. */
export function addClientProtocol(table: ProtocolTable, service: ClientService): void {
  const handlers: Record<string, (call: RpcCall<unknown>, request: unknown) => void> = {};
  for (const method of Object.keys(protocols.client.methods) as ClientMethod[])
    handlers[method] = handlerOf(service, method);
  table.add(protocols.client, handlers as RpcHandlers<ClientMethods>);
}

function handlerOf<M extends ClientMethod>(
  service: ClientService,
  method: M,
): (call: RpcCall<unknown>, request: unknown) => void {
  return (call, request) => {
    service.call(
      method,
      request as RequestOf<M>,
      call,
      call as RpcCall<MessageOf<ClientMethods[M]['response']>> & RpcCall<ResponseOf<M>>,
    );
  };
}
