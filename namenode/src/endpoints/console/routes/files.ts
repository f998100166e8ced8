import { type Failure, isFailure } from '@rfs/base/failure';
import type { ClientService } from '@rfs/protocol/service';
import { Type } from '@sinclair/typebox';
import type { AccessQuery, OpenFiles, Rights, UserAccess } from '../../../admin/index.js';
import type { Caller } from '../../../namespace/index.js';
import { ask, call } from '../calls.js';
import { done } from '../contract/admin.js';
import { absolutePath, flag, list, orNull, requestBody, text } from '../contract/schema.js';
import { get, post, type Route } from '../route.js';

type Read<Found> = (caller: Caller, path: string, done: (found: Found | Failure) => void) => void;

export interface FileOptions {
  readonly service: ClientService;
  readonly readRights: Read<Rights>;
  readonly readAccess: (asker: Caller, query: AccessQuery, done: (found: UserAccess | Failure) => void) => void;
  readonly findOpenFiles: Read<OpenFiles>;
}

/** What WebHDFS does not tell about files. */
export function fileRoutes({ service, readRights, readAccess, findOpenFiles }: FileOptions): readonly Route[] {
  return [
    get('/rights', {
      summary: 'What the caller may do with a file or directory.',
      by: 'here',
      query: { path: absolutePath },
      reply: Type.Object({ read: flag, write: flag, execute: flag, ownersSetQuota: flag }),
      parts: { path: ({ path }) => path },
      run: ({ caller, query }) => new Promise<Rights | Failure>((resolve) => readRights(caller, query.path, resolve)),
    }),
    get('/access', {
      summary:
        'What a user may do at a path, and which policy, ACL or mode decides. Only superusers may ask about others.',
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
    }),
    get('/open-files', {
      summary: 'The files below a path that are being written. Only superusers are told the clients.',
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
        const found = await ask(service, 'getEZForPath', { src: request.query.path }, request);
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
