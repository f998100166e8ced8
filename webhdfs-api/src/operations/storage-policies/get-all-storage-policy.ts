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
  async run({ call: ask }) {
    const result = await ask('getStoragePolicies', {});
    return isFailure(result) ? result : jsonResponse(storagePoliciesReply, result.policies.map(storagePolicyJson));
  },
};
