import { isFailure } from '@rfs/base/failure';
import { storagePolicyJson, storagePolicyReply } from '../../replies/index.js';
import { jsonResponse, type MetadataOperation } from '../operation.js';

export const getStoragePolicy: MetadataOperation = {
  kind: 'metadata',
  name: 'GETSTORAGEPOLICY',
  method: 'GET',
  summary: 'The storage policy that applies to a file or directory.',
  parameters: [],
  reply: storagePolicyReply.schema,
  async run({ path, call }) {
    const result = await call('getStoragePolicy', { path });
    return isFailure(result) ? result : jsonResponse(storagePolicyReply, storagePolicyJson(result.storagePolicy));
  },
};
