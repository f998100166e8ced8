import { FailureError, isFailure, orThrow } from '@rfs/base/failure';
import type { RequestOf, ResponseOf } from '@rfs/protocol/service';
import { pageFederatedCorruptFiles } from '../../admin/index.js';
import { batchedListingSteps } from '../../clients/index.js';
import { settleTask, type Task } from '../../runtime/index.js';
import { allNameserviceNumbers, callEachNameservice, mergeSortedPages, type ScatterGatherContext } from './scatter.js';

const byId = (a: { readonly id: number }, b: { readonly id: number }): number => a.id - b.id;

/** Lists each path in the nameservice that owns it. A retriable error for any path fails the whole call. */
export function* federatedBatchedListing(
  scatter: ScatterGatherContext,
  request: RequestOf<'getBatchedListing'>,
): Task<ResponseOf<'getBatchedListing'>> {
  const pages = batchedListingSteps(request, scatter.listings.batchedListingLimit, scatter.listings.listingLimit);
  let step = pages.next();
  while (!step.done) {
    const [src, after] = step.value;
    const page = yield* settleTask(
      scatter.route('getListing', { src, startAfter: Buffer.from(after), needLocation: request.needLocation }),
    );
    if (isFailure(page) && ['RetriableException', 'StandbyException'].includes(page.code)) throw new FailureError(page);
    step = pages.next(isFailure(page) ? page : page.dirList);
  }
  return orThrow(step.value);
}

/** Merges the open files by inode id. An inode keeps its id when it moves, so paging by id misses no file. */
export function* federatedOpenFiles(
  scatter: ScatterGatherContext,
  request: RequestOf<'listOpenFiles'>,
): Task<ResponseOf<'listOpenFiles'>> {
  const { entries, hasMore } = mergeSortedPages(
    yield* callEachNameservice(scatter, allNameserviceNumbers(scatter), 'listOpenFiles', request),
    byId,
  );
  return { entries, hasMore, types: request.types };
}

export function* federatedEncryptionZones(
  scatter: ScatterGatherContext,
  request: RequestOf<'listEncryptionZones'>,
): Task<ResponseOf<'listEncryptionZones'>> {
  const responses = yield* callEachNameservice(scatter, allNameserviceNumbers(scatter), 'listEncryptionZones', request);
  const page = mergeSortedPages(
    responses.map(({ zones, hasMore }) => ({ entries: zones, hasMore })),
    byId,
  );
  return { zones: page.entries, hasMore: page.hasMore };
}

export function* federatedReencryptionStatus(
  scatter: ScatterGatherContext,
  request: RequestOf<'listReencryptionStatus'>,
): Task<ResponseOf<'listReencryptionStatus'>> {
  const responses = yield* callEachNameservice(
    scatter,
    allNameserviceNumbers(scatter),
    'listReencryptionStatus',
    request,
  );
  const page = mergeSortedPages(
    responses.map(({ statuses, hasMore }) => ({ entries: statuses, hasMore })),
    byId,
  );
  return { statuses: page.entries, hasMore: page.hasMore };
}

export function* federatedSnapshottableDirectories(
  scatter: ScatterGatherContext,
  request: RequestOf<'getSnapshottableDirListing'>,
): Task<ResponseOf<'getSnapshottableDirListing'>> {
  const responses = yield* callEachNameservice(
    scatter,
    allNameserviceNumbers(scatter),
    'getSnapshottableDirListing',
    request,
  );
  const found = responses
    .flatMap(({ snapshottableDirList }) => snapshottableDirList?.snapshottableDirListing ?? [])
    .sort(
      (a, b) =>
        Buffer.compare(a.parent_fullpath, b.parent_fullpath) || Buffer.compare(a.dirStatus.path, b.dirStatus.path),
    );
  return found.length === 0 ? {} : { snapshottableDirList: { snapshottableDirListing: found } };
}

/** Lists corrupt files, paging through one nameservice after another. */
export function* federatedCorruptFiles(
  scatter: ScatterGatherContext,
  { path, cookie }: RequestOf<'listCorruptFileBlocks'>,
): Task<ResponseOf<'listCorruptFileBlocks'>> {
  const pages = pageFederatedCorruptFiles(allNameserviceNumbers(scatter), cookie);
  let step = pages.next();
  while (!step.done) {
    const { nameservice, ...from } = step.value;
    step = pages.next((yield* scatter.request(nameservice, 'listCorruptFileBlocks', { path, ...from })).corrupt);
  }
  return { corrupt: step.value };
}
