import { failure } from '@rfs/protocol/exceptions';
import { type RpcHandlers, type RpcMethodSet, withAuthorization } from '@rfs/protocol/rpc';
import { BlockTokenRefusal, type TokenAuthority } from '@rfs/protocol/tokens';
import type { ServicePolicy } from '@rfs/protocol/users';
import type { IpcDeps } from './dependencies.js';

const NOT_BY_TOKEN = failure('AccessControlException', 'A block token gives access to its block, and to nothing else');

/**
 * Restricts the methods to the users that `policy` allows, and rejects callers that authenticated with a block token. A
 * superuser's block token may have been sent over the network unencrypted.
 */
export function restrictToPrivilegedUsers<Methods extends RpcMethodSet>(
  policy: ServicePolicy,
  handlers: RpcHandlers<Methods>,
): RpcHandlers<Methods> {
  const authorize: ServicePolicy['authorize'] = (caller, done) =>
    caller.authMethod === 'TOKEN' ? done(NOT_BY_TOKEN) : policy.authorize(caller, done);
  return withAuthorization({ authorize }, handlers);
}

/** Checks TOKEN logins at the RPC port of a datanode, where the tokens are block tokens. */
export function blockTokenAuthenticator({
  access,
}: Pick<IpcDeps, 'access'>): Pick<TokenAuthority, 'verify' | 'hasEnded'> {
  return {
    verify: (identifier, done) => {
      const found = access.lookUp(identifier);
      if (found instanceof BlockTokenRefusal) done(failure('InvalidToken', found.message));
      else if (access.hasEnded(identifier))
        done(failure('InvalidToken', 'Block token was revoked with the credentials of its user'));
      else done({ owner: { user: found.id.user, realUser: undefined }, password: found.password });
    },
    hasEnded: (identifier) => access.hasEnded(identifier),
  };
}
