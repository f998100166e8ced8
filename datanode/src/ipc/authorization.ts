import { failure } from '@rfs/protocol/exceptions';
import { type RpcCall, type RpcHandlers, type RpcMethodSet, withAuthorization } from '@rfs/protocol/rpc';
import { BlockTokenRefusal, type TokenAuthority } from '@rfs/protocol/tokens';
import type { ServicePolicy } from '@rfs/protocol/users';
import type { IpcDeps } from './dependencies.js';

type Handle = (call: RpcCall<never>, request: never) => void;

const NOT_BY_TOKEN = failure('AccessControlException', 'A block token gives access to its block, and to nothing else');

/**
 * Restricts the methods to the users that `policy` allows, and rejects callers that authenticated with a block token. A
 * superuser's block token may have been sent over the network unencrypted.
 */
export function restrictToPrivilegedUsers<Methods extends RpcMethodSet>(
  policy: ServicePolicy,
  handlers: RpcHandlers<Methods>,
): RpcHandlers<Methods> {
  const entries = Object.entries(withAuthorization(policy, handlers) as Readonly<Record<string, Handle>>);
  const refusingTokens =
    (handle: Handle): Handle =>
    (call, request) => {
      if (call.tokenIdentifier === undefined) handle(call, request);
      else call.fail(NOT_BY_TOKEN);
    };
  return Object.fromEntries(entries.map(([name, handle]) => [name, refusingTokens(handle)])) as RpcHandlers<Methods>;
}

/** Checks TOKEN logins at the RPC port of a datanode, where the tokens are block tokens. */
export function blockTokenAuthenticator({ access }: IpcDeps): Pick<TokenAuthority, 'verify'> {
  return {
    verify: (identifier, done) => {
      const found = access.lookUp(identifier);
      if (found instanceof BlockTokenRefusal) done(failure('InvalidToken', found.message));
      else done({ owner: { user: found.id.user, realUser: undefined }, password: found.password });
    },
  };
}
