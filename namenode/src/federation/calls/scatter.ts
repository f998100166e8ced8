import { maxOf } from '@rfs/base/collections';
import type { ClientMethod, RequestOf, ResponseOf } from '@rfs/protocol/service';
import type { ClientCallConfig } from '../../clients/index.js';
import type { FederationState } from '../../namespace/index.js';
import { runAllTasks, type Task } from '../../runtime/index.js';

/** The `partEpoch` of a request that a nameservice serves regardless of its mount table's epoch. */
export const ANY_MOUNT_TABLE_EPOCH = 0;

/** Sends the requests of a scatter-gather call to individual nameservices, on behalf of the client. */
export interface ScatterGatherContext {
  readonly federation: FederationState;
  readonly listings: Pick<ClientCallConfig, 'listingLimit' | 'batchedListingLimit'>;
  /**
   * Requests a nameservice's partial result. By default, no entry at or below the path may have changed owner between
   * the sender's and the receiver's mount tables, so that each entry appears in exactly one result. Throws the
   * nameservice's error; a retriable error retries the whole call.
   */
  request<M extends ClientMethod>(
    nameservice: number,
    method: M,
    request: RequestOf<M>,
    epoch?: number,
  ): Task<ResponseOf<M>>;
  /** Routes a call to the owner of its path, and returns the response. Throws the call's error. */
  route<M extends ClientMethod>(method: M, request: RequestOf<M>): Task<ResponseOf<M>>;
  /** Sends a call that each namenode serves locally to all namenodes of a nameservice, and returns their responses. */
  requestMembers<M extends ClientMethod>(nameservice: number, method: M, request: RequestOf<M>): Task<unknown[]>;
}

/** The numbers of all nameservices. */
export function allNameserviceNumbers({ federation }: ScatterGatherContext): number[] {
  return federation.numbers;
}

/** Sends a request to several nameservices in parallel. Throws the first error. */
export function* callEachNameservice<M extends ClientMethod>(
  scatter: ScatterGatherContext,
  nameservices: readonly number[],
  method: M,
  request: RequestOf<M>,
  epoch?: number,
): Task<ResponseOf<M>[]> {
  return yield* runAllTasks(nameservices.map((nameservice) => scatter.request(nameservice, method, request, epoch)));
}

/** The sum of one field over the responses. */
export function sumResponseField<Field extends string>(
  responses: readonly { readonly [F in Field]?: number | undefined }[],
  field: Field,
): number {
  return responses.reduce((sum, response) => sum + (response[field] ?? 0), 0);
}

/**
 * Merges the sorted pages of several nameservices into one page of at most `limit` entries, without duplicates. The
 * result stops at the lowest last entry among the pages that have more entries.
 */
export function mergeSortedPages<Entry>(
  pages: readonly { readonly entries: readonly Entry[]; readonly hasMore: boolean }[],
  compare: (a: Entry, b: Entry) => number,
  limit = maxOf(pages.map(({ entries }) => entries.length)),
): { entries: Entry[]; leftOut: number; hasMore: boolean } {
  const [end] = pages.flatMap(({ entries, hasMore }) => (hasMore ? entries.slice(-1) : [])).sort(compare);
  const all = pages
    .flatMap(({ entries }) => entries)
    .sort(compare)
    .filter((entry, at, sorted) => at === 0 || compare(sorted[at - 1] as Entry, entry) !== 0);
  const entries = all.filter((entry) => end === undefined || compare(entry, end) <= 0).slice(0, limit);
  return { entries, leftOut: all.length - entries.length, hasMore: end !== undefined || entries.length < all.length };
}
