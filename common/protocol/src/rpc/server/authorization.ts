import type { ServicePolicy } from '../../users/index.js';
import type { RpcMethodSet } from '../protocol.js';
import type { RpcCall } from './call.js';
import type { RpcHandlers } from './protocol-table.js';

type Handle = (call: RpcCall<unknown>, request: unknown) => void;

/** The same calls, but only for users whom the gate accepts. */
export function withAuthorization<Methods extends RpcMethodSet>(
  gate: ServicePolicy,
  handlers: RpcHandlers<Methods>,
): RpcHandlers<Methods> {
  const entries = Object.entries(handlers as Readonly<Record<string, Handle>>);
  return Object.fromEntries(entries.map(([name, handle]) => [name, behind(gate, handle)])) as RpcHandlers<Methods>;
}

function behind(gate: ServicePolicy, handle: Handle): Handle {
  return (call, request) => {
    if (gate.isOpenTo(call.user)) {
      handle(call, request);
      return;
    }
    gate.authorize(call.user, (refusal) => {
      if (refusal === undefined) handle(call, request);
      else call.fail(refusal);
    });
  };
}
