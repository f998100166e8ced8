import { isFailure } from '@rfs/base/failure';
import { contentSummaryJson, contentSummaryReply } from '../../replies/index.js';
import { jsonResponse, type MetadataOperation } from '../operation.js';

export const getContentSummary: MetadataOperation = {
  kind: 'metadata',
  name: 'GETCONTENTSUMMARY',
  method: 'GET',
  summary: 'The size of a file, or of everything in a directory and its subdirectories.',
  parameters: [],
  reply: contentSummaryReply.schema,
  async run({ path, call }) {
    const result = await call('getContentSummary', { path });
    return isFailure(result) ? result : jsonResponse(contentSummaryReply, contentSummaryJson(result.summary));
  },
};
