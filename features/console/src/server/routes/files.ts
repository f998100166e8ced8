import { type Failure, isFailure } from '@rfs/base/failure';
import type { OpenFiles, Rights } from '@rfs/namenode/admin';
import {
  absolutePath,
  call,
  callService,
  done,
  flag,
  get,
  list,
  orNull,
  post,
  type Route,
  requestBody,
  text,
} from '@rfs/namenode/endpoints';
import type { Caller } from '@rfs/namenode/namespace';
import type { ClientService } from '@rfs/protocol/service';
import { Type } from '@sinclair/typebox';

type Read<Found> = (caller: Caller, path: string, done: (found: Found | Failure) => void) => void;

export interface FileOptions {
  readonly service: ClientService;
  readonly readRights: Read<Rights>;
  readonly findOpenFiles: Read<OpenFiles>;
}

/** Routes for file information that WebHDFS does not provide. */
export function fileRoutes({ service, readRights, findOpenFiles }: FileOptions): readonly Route[] {
  return [
    get('/rights', {
      summary: "The caller's permissions on a file or directory.",
      by: 'here',
      query: { path: absolutePath },
      reply: Type.Object({ read: flag, write: flag, execute: flag, ownersSetQuota: flag }),
      parts: { path: ({ path }) => path },
      run: ({ caller, query }) => new Promise<Rights | Failure>((resolve) => readRights(caller, query.path, resolve)),
    }),
    get('/open-files', {
      summary: 'The files below a path that are open for writing. Only superusers see the clients.',
      by: 'here',
      query: { path: absolutePath },
      reply: Type.Object({
        files: list(Type.Object({ path: text, client: orNull(text), machine: orNull(text) })),
        complete: flag,
      }),
      parts: {
        path: ({ path }) => path,
        join: (parts) => ({
          files: parts.flatMap(({ files }) => files),
          complete: parts.every(({ complete }) => complete),
        }),
      },
      run: ({ caller, query }) =>
        new Promise<OpenFiles | Failure>((resolve) => findOpenFiles(caller, query.path, resolve)),
    }),
    get('/zone', {
      summary: 'The encryption zone that a path is in.',
      by: 'here',
      query: { path: absolutePath },
      reply: Type.Object({ zone: orNull(Type.Object({ path: text, keyName: text })) }),
      run: async (request) => {
        const found = await callService(service, 'getEZForPath', { src: request.query.path }, request);
        if (isFailure(found)) return found;
        return { zone: found.zone === undefined ? null : { path: found.zone.path, keyName: found.zone.keyName } };
      },
    }),
    post('/zone', {
      summary: 'Makes an empty directory an encryption zone, with a key that the KMS has.',
      by: 'here',
      body: requestBody({ path: text, keyName: text }),
      reply: done,
      run: (request) => {
        const { path: src, keyName } = request.body;
        return call(service, 'createEncryptionZone', { src, keyName }, request);
      },
    }),
  ];
}
