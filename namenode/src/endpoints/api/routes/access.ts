import type { Failure } from '@rfs/base/failure';
import { Type } from '@sinclair/typebox';
import type { UserAccessExplanation, UserAccessQuery } from '../../../admin/index.js';
import type { Caller } from '../../../namespace/index.js';
import type { ApiRoute } from '../route.js';
import { defineGetRoute } from '../route.js';
import { absolutePathSchema, arraySchema, booleanSchema, stringSchema } from '../schemas/schema.js';

export type UserAccessExplainer = (
  requester: Caller,
  query: UserAccessQuery,
  done: (found: UserAccessExplanation | Failure) => void,
) => void;

/** The route of `rfs access`. */
export function explainAccessRoute(readAccess: UserAccessExplainer): ApiRoute {
  return defineGetRoute('/access', {
    summary:
      "A user's permissions on a path, and the policy, ACL or mode that decides each. Only superusers can check other users.",
    by: 'here',
    query: {
      user: Type.String({ default: '', maxLength: 256, description: 'By default the caller.' }),
      path: absolutePathSchema,
      address: Type.String({
        default: '',
        maxLength: 64,
        description: "The user's IP address; by default the caller's.",
      }),
    },
    reply: Type.Object({
      groups: arraySchema(stringSchema),
      actions: arraySchema(
        Type.Object({ action: stringSchema, allowed: booleanSchema, by: stringSchema, reason: stringSchema }),
      ),
    }),
    parts: { path: ({ path }) => path },
    run: ({ caller, identity, query }) =>
      new Promise<UserAccessExplanation | Failure>((resolve) =>
        readAccess(
          caller,
          { path: query.path, user: query.user || caller.user, address: query.address || identity.clientAddress },
          resolve,
        ),
      ),
  });
}
