import { FailureError, isFailure, orThrow } from '@rfs/base/failure';
import type { RequestOf, ResponseOf } from '@rfs/protocol/service';
import { corruptFilesOfAll } from '../../admin/index.js';
import { batchedPages } from '../../clients/index.js';
import { settle, type Task } from '../../runtime/index.js';
import { everyNameservice, joinSorted, requestEach, type Scatter } from './scatter.js';

const byId = (a: { readonly id: number }, b: { readonly id: number }): number => a.id - b.id;

/** Lists each path in the nameservice that owns it. A retriable error for any path fails the whole call. */
export function* batchedListing(
  scatter: Scatter,
  request: RequestOf<'getBatchedListing'>,
): Task<ResponseOf<'getBatchedListing'>> {
  const pages = batchedPages(request, scatter.listings.batchedListingLimit, scatter.listings.listingLimit);
  let step = pages.next();
  while (!step.done) {
    const [src, after] = step.value;
    const page = yield* settle(
      scatter.route('getListing', { src, startAfter: Buffer.from(after), needLocation: request.needLocation }),
    );
    if (isFailure(page) && ['RetriableException', 'StandbyException'].includes(page.code)) throw new FailureError(page);
    step = pages.next(isFailure(page) ? page : page.dirList);
  }
  return orThrow(step.value);
}

/** Merges the open files by inode id. An inode keeps its id when it moves, so paging by id misses no file. */
export function* openFiles(scatter: Scatter, request: RequestOf<'listOpenFiles'>): Task<ResponseOf<'listOpenFiles'>> {
  const { entries, hasMore } = joinSorted(
    yield* requestEach(scatter, everyNameservice(scatter), 'listOpenFiles', request),
    byId,
  );
  return { entries, hasMore, types: request.types };
}

export function* encryptionZones(
  scatter: Scatter,
  request: RequestOf<'listEncryptionZones'>,
): Task<ResponseOf<'listEncryptionZones'>> {
  const responses = yield* requestEach(scatter, everyNameservice(scatter), 'listEncryptionZones', request);
  const page = joinSorted(
    responses.map(({ zones, hasMore }) => ({ entries: zones, hasMore })),
    byId,
  );
  return { zones: page.entries, hasMore: page.hasMore };
}

export function* reencryptions(
  scatter: Scatter,
  request: RequestOf<'listReencryptionStatus'>,
): Task<ResponseOf<'listReencryptionStatus'>> {
  const responses = yield* requestEach(scatter, everyNameservice(scatter), 'listReencryptionStatus', request);
  const page = joinSorted(
    responses.map(({ statuses, hasMore }) => ({ entries: statuses, hasMore })),
    byId,
  );
  return { statuses: page.entries, hasMore: page.hasMore };
}

export function* snapshottableDirectories(
  scatter: Scatter,
  request: RequestOf<'getSnapshottableDirListing'>,
): Task<ResponseOf<'getSnapshottableDirListing'>> {
  const responses = yield* requestEach(scatter, everyNameservice(scatter), 'getSnapshottableDirListing', request);
  const found = responses
    .flatMap(({ snapshottableDirList }) => snapshottableDirList?.snapshottableDirListing ?? [])
    .sort(
      (a, b) =>
        Buffer.compare(a.parent_fullpath, b.parent_fullpath) || Buffer.compare(a.dirStatus.path, b.dirStatus.path),
    );
  return found.length === 0 ? {} : { snapshottableDirList: { snapshottableDirListing: found } };
}

/** Lists corrupt files, paging through one nameservice after another. */
export function* corruptFiles(
  scatter: Scatter,
  { path, cookie }: RequestOf<'listCorruptFileBlocks'>,
): Task<ResponseOf<'listCorruptFileBlocks'>> {
  const pages = corruptFilesOfAll(everyNameservice(scatter), cookie);
  let step = pages.next();
  while (!step.done) {
    const { nameservice, ...from } = step.value;
    step = pages.next((yield* scatter.request(nameservice, 'listCorruptFileBlocks', { path, ...from })).corrupt);
  }
  return { corrupt: step.value };
}
