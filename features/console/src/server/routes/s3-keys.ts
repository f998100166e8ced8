import { isFailure } from '@rfs/base/failure';
import {
  call,
  callService,
  count,
  done,
  get,
  list,
  orNull,
  post,
  type Route,
  requestBody,
  text,
} from '@rfs/namenode/endpoints';
import type { ClientService } from '@rfs/protocol/service';
import { Type } from '@sinclair/typebox';

/**
 * Routes for the keys of `rfs s3`. The underlying calls check permissions and need the caller's authentication method,
 * so the receiving namenode makes them.
 */
export function s3KeyRoutes(service: ClientService): readonly Route[] {
  return [
    get('/s3-keys', {
      summary: "A page of the caller's S3 keys; for a superuser, of all keys.",
      by: 'here',
      query: { startAfter: Type.String({ default: '', description: 'nextAfter of the previous page.' }) },
      reply: Type.Object({
        keys: list(Type.Object({ accessKeyId: text, user: text, createdMs: count, expiresMs: orNull(count) })),
        nextAfter: orNull(text),
      }),
      run: async (request) => {
        const page = await callService(service, 'rfsListS3Keys', request.query, request);
        if (isFailure(page)) return page;
        const keys = page.keys.map((key) => ({ ...key, expiresMs: key.expiresMs ?? null }));
        return { keys, nextAfter: page.nextAfter ?? null };
      },
    }),
    post('/s3-keys', {
      summary: 'Creates an S3 key. Its secret is shown only this once. Only a superuser may name another user.',
      by: 'here',
      anyUser: true,
      body: requestBody({ user: Type.Optional(text), lifetimeMs: Type.Optional(count) }),
      reply: Type.Object({ accessKeyId: text, user: text, secretKey: text }),
      run: (request) => callService(service, 'rfsCreateS3Key', request.body, request),
    }),
    post('/s3-keys/revoke', {
      summary: "Revokes one of the caller's S3 keys; a superuser may revoke any.",
      by: 'here',
      anyUser: true,
      body: requestBody({ accessKeyId: text }),
      reply: done,
      run: (request) => call(service, 'rfsRevokeS3Key', request.body, request),
    }),
  ];
}
