import { isFailure } from '@rfs/base/failure';
import {
  call,
  callService,
  count,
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
import { HdfsFileStatusProto_FileType as FileType } from '@rfs/protocol/messages';
import type { ClientService } from '@rfs/protocol/service';
import { Type } from '@sinclair/typebox';

const deleted = Type.Object({
  id: count,
  path: text,
  isDirectory: flag,
  lengthBytes: orNull(count),
  user: text,
  deletedMs: count,
  remainingMs: count,
  isReplaced: flag,
});

/** Routes for undelete. The underlying calls check permissions and resolve the nameservice. */
export function deletedRoutes(service: ClientService): readonly Route[] {
  return [
    get('/deleted', {
      summary: 'A page of the entries deleted from a directory that can be undeleted, sorted by name.',
      by: 'here',
      query: { path: text, startAfter: Type.String({ default: '', description: 'nextAfter of the previous page.' }) },
      reply: Type.Object({ entries: list(deleted), nextAfter: orNull(text) }),
      run: async (request) => {
        const { path: src, startAfter } = request.query;
        const page = await callService(service, 'rfsListDeleted', { src, startAfter }, request);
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
    post('/undelete', {
      summary: 'Restores a deleted entry to a path that does not exist.',
      by: 'here',
      anyUser: true,
      body: requestBody({ id: count, path: text }),
      reply: done,
      run: (request) => call(service, 'rfsUndelete', { src: request.body.path, fileId: request.body.id }, request),
    }),
  ];
}
