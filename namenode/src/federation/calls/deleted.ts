import { compareUtf8 } from '@rfs/base/bytes';
import type { RequestOf, ResponseOf } from '@rfs/protocol/service';
import type { Task } from '../../runtime/index.js';
import { everyNameservice, joinSorted, requestEach, type Scatter, sumOf } from './scatter.js';

// Lists deleted entries from all nameservices. A retained entry stays in the nameservice where it was deleted,
// regardless of which one now owns its path.

export function* sharedDeleted(
  scatter: Scatter,
  request: RequestOf<'rfsListDeleted'>,
): Task<ResponseOf<'rfsListDeleted'>> {
  const pages = yield* requestEach(scatter, everyNameservice(scatter), 'rfsListDeleted', request);
  const { entries, hasMore } = joinSorted(
    pages,
    (a, b) => compareUtf8(a.cursor, b.cursor) || a.fileId - b.fileId,
    Number.POSITIVE_INFINITY,
  );
  return { entries, hasMore };
}

export function* findDeleted(
  scatter: Scatter,
  request: RequestOf<'rfsFindDeleted'>,
): Task<ResponseOf<'rfsFindDeleted'>> {
  const pages = yield* requestEach(scatter, everyNameservice(scatter), 'rfsFindDeleted', request);
  const { entries, hasMore } = joinSorted(
    pages,
    (a, b) => b.deletedMs - a.deletedMs || a.fileId - b.fileId,
    Number.POSITIVE_INFINITY,
  );
  return { entries, hasMore };
}

export function* purgeDeleted(
  scatter: Scatter,
  request: RequestOf<'rfsPurgeDeleted'>,
): Task<ResponseOf<'rfsPurgeDeleted'>> {
  const responses = yield* requestEach(scatter, everyNameservice(scatter), 'rfsPurgeDeleted', request);
  return { count: sumOf(responses, 'count'), hasMore: responses.some(({ hasMore }) => hasMore) };
}
