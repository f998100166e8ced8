import { type Failure, isFailure } from '@rfs/base/failure';
import type { OpenFilesReport, PathAccessRights } from '@rfs/namenode/admin';
import {
  type ApiRoute,
  absolutePathSchema,
  adminActionResponseSchema,
  arraySchema,
  booleanSchema,
  callServiceAsHttpUser,
  callVoidServiceMethod,
  defineGetRoute,
  definePostRoute,
  nullableSchema,
  requestBodySchema,
  stringSchema,
} from '@rfs/namenode/endpoints';
import type { Caller } from '@rfs/namenode/namespace';
import type { ClientService } from '@rfs/protocol/service';
import { Type } from '@sinclair/typebox';

type Read<Found> = (caller: Caller, path: string, done: (found: Found | Failure) => void) => void;

export interface FileRouteOptions {
  readonly service: ClientService;
  readonly readRights: Read<PathAccessRights>;
  readonly findOpenFiles: Read<OpenFilesReport>;
}

/** Routes for file information that WebHDFS does not provide. */
export function fileInfoRoutes({ service, readRights, findOpenFiles }: FileRouteOptions): readonly ApiRoute[] {
  return [
    defineGetRoute('/rights', {
      summary: "The caller's permissions on a file or directory.",
      by: 'here',
      query: { path: absolutePathSchema },
      reply: Type.Object({
        read: booleanSchema,
        write: booleanSchema,
        execute: booleanSchema,
        ownersSetQuota: booleanSchema,
      }),
      parts: { path: ({ path }) => path },
      run: ({ caller, query }) =>
        new Promise<PathAccessRights | Failure>((resolve) => readRights(caller, query.path, resolve)),
    }),
    defineGetRoute('/open-files', {
      summary: 'The files below a path that are open for writing. Only superusers see the clients.',
      by: 'here',
      query: { path: absolutePathSchema },
      reply: Type.Object({
        files: arraySchema(
          Type.Object({
            path: stringSchema,
            client: nullableSchema(stringSchema),
            machine: nullableSchema(stringSchema),
          }),
        ),
        complete: booleanSchema,
      }),
      parts: {
        path: ({ path }) => path,
        join: (parts) => ({
          files: parts.flatMap(({ files }) => files),
          complete: parts.every(({ complete }) => complete),
        }),
      },
      run: ({ caller, query }) =>
        new Promise<OpenFilesReport | Failure>((resolve) => findOpenFiles(caller, query.path, resolve)),
    }),
    defineGetRoute('/zone', {
      summary: 'The encryption zone that a path is in.',
      by: 'here',
      query: { path: absolutePathSchema },
      reply: Type.Object({ zone: nullableSchema(Type.Object({ path: stringSchema, keyName: stringSchema })) }),
      run: async (request) => {
        const found = await callServiceAsHttpUser(service, 'getEZForPath', { src: request.query.path }, request);
        if (isFailure(found)) return found;
        return { zone: found.zone === undefined ? null : { path: found.zone.path, keyName: found.zone.keyName } };
      },
    }),
    definePostRoute('/zone', {
      summary: 'Makes an empty directory an encryption zone, with a key that the KMS has.',
      by: 'here',
      body: requestBodySchema({ path: stringSchema, keyName: stringSchema }),
      reply: adminActionResponseSchema,
      run: (request) => {
        const { path: src, keyName } = request.body;
        return callVoidServiceMethod(service, 'createEncryptionZone', { src, keyName }, request);
      },
    }),
  ];
}
