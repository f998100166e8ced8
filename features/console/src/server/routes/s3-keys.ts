import { isFailure } from '@rfs/base/failure';
import {
  type ApiRoute,
  adminActionResponseSchema,
  arraySchema,
  callServiceAsHttpUser,
  callVoidServiceMethod,
  countSchema,
  defineGetRoute,
  definePostRoute,
  nullableSchema,
  requestBodySchema,
  stringSchema,
} from '@rfs/namenode/endpoints';
import type { ClientService } from '@rfs/protocol/service';
import { Type } from '@sinclair/typebox';

/**
 * Routes for the keys of `rfs s3`. The underlying calls check permissions and need the caller's authentication method,
 * so the receiving namenode makes them.
 */
export function s3KeyRoutes(service: ClientService): readonly ApiRoute[] {
  return [
    defineGetRoute('/s3-keys', {
      summary: "A page of the caller's S3 keys; for a superuser, of all keys.",
      by: 'here',
      query: { startAfter: Type.String({ default: '', description: 'nextAfter of the previous page.' }) },
      reply: Type.Object({
        keys: arraySchema(
          Type.Object({
            accessKeyId: stringSchema,
            user: stringSchema,
            createdMs: countSchema,
            expiresMs: nullableSchema(countSchema),
          }),
        ),
        nextAfter: nullableSchema(stringSchema),
      }),
      run: async (request) => {
        const page = await callServiceAsHttpUser(service, 'rfsListS3Keys', request.query, request);
        if (isFailure(page)) return page;
        const keys = page.keys.map((key) => ({ ...key, expiresMs: key.expiresMs ?? null }));
        return { keys, nextAfter: page.nextAfter ?? null };
      },
    }),
    definePostRoute('/s3-keys', {
      summary: 'Creates an S3 key. Its secret is shown only this once. Only a superuser may name another user.',
      by: 'here',
      anyUser: true,
      body: requestBodySchema({ user: Type.Optional(stringSchema), lifetimeMs: Type.Optional(countSchema) }),
      reply: Type.Object({ accessKeyId: stringSchema, user: stringSchema, secretKey: stringSchema }),
      run: (request) => callServiceAsHttpUser(service, 'rfsCreateS3Key', request.body, request),
    }),
    definePostRoute('/s3-keys/revoke', {
      summary: "Revokes one of the caller's S3 keys; a superuser may revoke any.",
      by: 'here',
      anyUser: true,
      body: requestBodySchema({ accessKeyId: stringSchema }),
      reply: adminActionResponseSchema,
      run: (request) => callVoidServiceMethod(service, 'rfsRevokeS3Key', request.body, request),
    }),
  ];
}
