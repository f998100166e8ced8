import { type Failure, FailureError, isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import type { DirectoryListingProto } from '@rfs/protocol/messages';
import {
  fileStatusesReply,
  formatListingEntries,
  LISTING_JSON_PREFIX,
  LISTING_JSON_SUFFIX,
} from '../../replies/index.js';
import type { MetadataOperation, MetadataRequest } from '../operation.js';

/**
 * One page of the directory's entries after the name `startAfter`. FileNotFoundException when the directory does not
 * exist.
 */
export async function fetchListingPage(
  request: MetadataRequest,
  startAfter: Uint8Array,
): Promise<DirectoryListingProto | Failure> {
  const { path } = request;
  const result = await request.call('getListing', { src: path, startAfter, needLocation: false });
  if (isFailure(result)) return result;
  return result.dirList ?? failure('FileNotFoundException', `File ${path} does not exist.`);
}

/** The listing, created page by page as the client reads it. After the first page, an error ends the connection. */
async function* streamListing(request: MetadataRequest, first: DirectoryListingProto): AsyncGenerator<string, void> {
  yield LISTING_JSON_PREFIX + formatListingEntries(first.partialListing, true);
  let page = first;
  while (page.remainingEntries > 0 && page.partialListing.length > 0) {
    const next = await fetchListingPage(request, page.partialListing.at(-1)!.path);
    if (isFailure(next)) throw new FailureError(next);
    yield formatListingEntries(next.partialListing, false);
    page = next;
  }
  yield LISTING_JSON_SUFFIX;
}

export const listStatus: MetadataOperation = {
  kind: 'metadata',
  name: 'LISTSTATUS',
  method: 'GET',
  summary: 'All entries of a directory. For a file, the result is the file itself.',
  parameters: [],
  reply: fileStatusesReply.schema,
  async run(request) {
    const first = await fetchListingPage(request, new Uint8Array(0));
    if (isFailure(first)) return first;
    if (first.remainingEntries > 0) return { kind: 'pages', pages: streamListing(request, first) };
    return {
      kind: 'json',
      json: LISTING_JSON_PREFIX + formatListingEntries(first.partialListing, true) + LISTING_JSON_SUFFIX,
    };
  },
};
