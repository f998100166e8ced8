import { failure } from '@rfs/protocol/exceptions';
import { guarded, type Handlers, type MethodSet, type RpcCall } from '@rfs/protocol/rpc';
import { BlockTokenRefusal, type TokenAuthority } from '@rfs/protocol/tokens';
import type { ServicePolicy } from '@rfs/protocol/users';
import type { IpcNode } from './ipc-node.js';

type Handle = (call: RpcCall<never>, request: never) => void;

const NOT_BY_TOKEN = failure('AccessControlException', 'A block token gives access to its block, and to nothing else');

/**
 * Restricts the methods to the users that `policy` allows, and rejects callers that authenticated with a block token. A
 * superuser's block token may have been sent over the network unencrypted.
 */
export function privileged<Methods extends MethodSet>(
  policy: ServicePolicy,
  handlers: Handlers<Methods>,
): Handlers<Methods> {
  const entries = Object.entries(guarded(policy, handlers) as Readonly<Record<string, Handle>>);
  const refusingTokens =
    (handle: Handle): Handle =>
    (call, request) => {
      if (call.tokenIdentifier === undefined) handle(call, request);
      else call.fail(NOT_BY_TOKEN);
    };
  return Object.fromEntries(entries.map(([name, handle]) => [name, refusingTokens(handle)])) as Handlers<Methods>;
}

/** Checks TOKEN logins at the RPC port of a datanode, where the tokens are block tokens. */
export function blockTokenLogins({ access }: IpcNode): Pick<TokenAuthority, 'verify'> {
  return {
    verify: (identifier, done) => {
      const found = access.lookUp(identifier);
      if (found instanceof BlockTokenRefusal) done(failure('InvalidToken', found.message));
      else done({ owner: { user: found.id.user, realUser: undefined }, password: found.password });
    },
  };
}
