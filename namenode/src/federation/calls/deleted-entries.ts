import { compareUtf8 } from '@rfs/base/bytes';
import type { RequestOf, ResponseOf } from '@rfs/protocol/service';
import type { Task } from '../../runtime/index.js';
import {
  allNameserviceNumbers,
  callEachNameservice,
  mergeSortedPages,
  type ScatterGatherContext,
  sumResponseField,
} from './scatter.js';

// Lists deleted entries from all nameservices. A retained entry stays in the nameservice where it was deleted,
// regardless of which one now owns its path.

export function* federatedListDeleted(
  scatter: ScatterGatherContext,
  request: RequestOf<'rfsListDeleted'>,
): Task<ResponseOf<'rfsListDeleted'>> {
  const pages = yield* callEachNameservice(scatter, allNameserviceNumbers(scatter), 'rfsListDeleted', request);
  const { entries, hasMore } = mergeSortedPages(
    pages,
    (a, b) => compareUtf8(a.cursor, b.cursor) || a.fileId - b.fileId,
    Number.POSITIVE_INFINITY,
  );
  return { entries, hasMore };
}

export function* federatedFindDeleted(
  scatter: ScatterGatherContext,
  request: RequestOf<'rfsFindDeleted'>,
): Task<ResponseOf<'rfsFindDeleted'>> {
  const pages = yield* callEachNameservice(scatter, allNameserviceNumbers(scatter), 'rfsFindDeleted', request);
  const { entries, hasMore } = mergeSortedPages(
    pages,
    (a, b) => b.deletedMs - a.deletedMs || a.fileId - b.fileId,
    Number.POSITIVE_INFINITY,
  );
  return { entries, hasMore };
}

export function* federatedPurgeDeleted(
  scatter: ScatterGatherContext,
  request: RequestOf<'rfsPurgeDeleted'>,
): Task<ResponseOf<'rfsPurgeDeleted'>> {
  const responses = yield* callEachNameservice(scatter, allNameserviceNumbers(scatter), 'rfsPurgeDeleted', request);
  return { count: sumResponseField(responses, 'count'), hasMore: responses.some(({ hasMore }) => hasMore) };
}
