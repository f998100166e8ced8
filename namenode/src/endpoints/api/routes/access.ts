import type { Failure } from '@rfs/base/failure';
import { Type } from '@sinclair/typebox';
import type { AccessQuery, UserAccess } from '../../../admin/index.js';
import type { Caller } from '../../../namespace/index.js';
import { absolutePath, flag, list, text } from '../contract/schema.js';
import type { Route } from '../route.js';
import { get } from '../route.js';

export type ReadAccess = (asker: Caller, query: AccessQuery, done: (found: UserAccess | Failure) => void) => void;

/** The route of `rfs access`. */
export function accessRoute(readAccess: ReadAccess): Route {
  return get('/access', {
    summary:
      "A user's permissions on a path, and the policy, ACL or mode that decides each. Only superusers can check other users.",
    by: 'here',
    query: {
      user: Type.String({ default: '', maxLength: 256, description: 'By default the caller.' }),
      path: absolutePath,
      address: Type.String({
        default: '',
        maxLength: 64,
        description: "The user's IP address; by default the caller's.",
      }),
    },
    reply: Type.Object({
      groups: list(text),
      actions: list(Type.Object({ action: text, allowed: flag, by: text, reason: text })),
    }),
    parts: { path: ({ path }) => path },
    run: ({ caller, identity, query }) =>
      new Promise<UserAccess | Failure>((resolve) =>
        readAccess(
          caller,
          { path: query.path, user: query.user || caller.user, address: query.address || identity.clientAddress },
          resolve,
        ),
      ),
  });
}
