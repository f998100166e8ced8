import { isFailure } from '@rfs/base/failure';
import { quotaUsageJson, quotaUsageReply } from '../../replies/index.js';
import { jsonResponse, type MetadataOperation } from '../operation.js';

export const getQuotaUsage: MetadataOperation = {
  kind: 'metadata',
  name: 'GETQUOTAUSAGE',
  method: 'GET',
  summary: 'The quotas of a directory, and how much of them is used.',
  parameters: [],
  reply: quotaUsageReply.schema,
  async run({ path, call }) {
    const result = await call('getQuotaUsage', { path });
    return isFailure(result) ? result : jsonResponse(quotaUsageReply, quotaUsageJson(result.usage));
  },
};
