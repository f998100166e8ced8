import { isFailure } from '@rfs/base/failure';
import {
  type ApiRoute,
  adminActionResponseSchema,
  arraySchema,
  booleanSchema,
  callServiceAsHttpUser,
  callVoidServiceMethod,
  countSchema,
  defineGetRoute,
  definePostRoute,
  nullableSchema,
  requestBodySchema,
  stringSchema,
} from '@rfs/namenode/endpoints';
import { HdfsFileStatusProto_FileType as FileType } from '@rfs/protocol/messages';
import type { ClientService } from '@rfs/protocol/service';
import { type Static, Type } from '@sinclair/typebox';

const deleted = Type.Object({
  id: countSchema,
  path: stringSchema,
  isDirectory: booleanSchema,
  lengthBytes: nullableSchema(countSchema),
  user: stringSchema,
  deletedMs: countSchema,
  remainingMs: countSchema,
  isReplaced: booleanSchema,
});
export type DeletedEntryJson = Static<typeof deleted>;

/** Routes for undelete. The underlying calls check permissions and resolve the nameservice. */
export function undeleteRoutes(service: ClientService): readonly ApiRoute[] {
  return [
    defineGetRoute('/deleted', {
      summary: 'A page of the entries deleted from a directory that can be undeleted, sorted by name.',
      by: 'here',
      query: {
        path: stringSchema,
        startAfter: Type.String({ default: '', description: 'nextAfter of the previous page.' }),
      },
      reply: Type.Object({ entries: arraySchema(deleted), nextAfter: nullableSchema(stringSchema) }),
      run: async (request) => {
        const { path: src, startAfter } = request.query;
        const page = await callServiceAsHttpUser(service, 'rfsListDeleted', { src, startAfter }, request);
        if (isFailure(page)) return page;
        const entries = page.entries.map(
          ({ fileId, path, fileType, lengthBytes = null, user, deletedMs, remainingMs, isReplaced }) => ({
            ...{ id: fileId, path, isDirectory: fileType === FileType.IS_DIR, lengthBytes },
            ...{ user, deletedMs, remainingMs, isReplaced },
          }),
        );
        return { entries, nextAfter: (page.hasMore && page.entries.at(-1)?.cursor) || null };
      },
    }),
    definePostRoute('/undelete', {
      summary: 'Restores a deleted entry to a path that does not exist.',
      by: 'here',
      anyUser: true,
      body: requestBodySchema({ id: countSchema, path: stringSchema }),
      reply: adminActionResponseSchema,
      run: (request) =>
        callVoidServiceMethod(service, 'rfsUndelete', { src: request.body.path, fileId: request.body.id }, request),
    }),
  ];
}
