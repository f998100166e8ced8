import { isFailure } from '@rfs/base/failure';
import { parameters } from '../../parameters/index.js';
import { directoryListingReply, fileStatusJson } from '../../replies/index.js';
import { jsonResponse, type MetadataOperation } from '../operation.js';
import { fetchListingPage } from './list-status.js';

export const listStatusBatch: MetadataOperation = {
  kind: 'metadata',
  name: 'LISTSTATUS_BATCH',
  method: 'GET',
  summary: 'One page of the entries of a directory.',
  parameters: [parameters.startAfter],
  reply: directoryListingReply.schema,
  async run(request) {
    const page = await fetchListingPage(request, Buffer.from(request.query.get(parameters.startAfter) ?? '', 'utf8'));
    if (isFailure(page)) return page;
    const { partialListing, remainingEntries } = page;
    return jsonResponse(directoryListingReply, {
      partialListing: partialListing.map(fileStatusJson),
      remainingEntries,
    });
  },
};
