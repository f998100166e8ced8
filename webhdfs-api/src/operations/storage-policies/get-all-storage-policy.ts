import { isFailure } from '@rfs/base/failure';
import { storagePoliciesReply, storagePolicyJson } from '../../replies/index.js';
import { jsonResponse, type MetadataOperation } from '../operation.js';

export const getAllStoragePolicy: MetadataOperation = {
  kind: 'metadata',
  name: 'GETALLSTORAGEPOLICY',
  method: 'GET',
  summary: 'All storage policies.',
  parameters: [],
  reply: storagePoliciesReply.schema,
  async run({ call }) {
    const result = await call('getStoragePolicies', {});
    return isFailure(result) ? result : jsonResponse(storagePoliciesReply, result.policies.map(storagePolicyJson));
  },
};
