import { isFailure } from '@rfs/base/failure';
import { parameters } from '../../parameters/index.js';
import { EMPTY_RESPONSE, type MetadataOperation } from '../operation.js';

export const setQuota: MetadataOperation = {
  kind: 'metadata',
  name: 'SETQUOTA',
  method: 'PUT',
  summary: 'Limits the number of names and the bytes in a directory. -1 removes a limit, 2^63 - 1 leaves it unchanged.',
  parameters: [parameters.namespaceQuota, parameters.storageSpaceQuota],
  reply: undefined,
  async run({ path, query, call }) {
    const namespaceQuota = query.get(parameters.namespaceQuota);
    const storagespaceQuota = query.get(parameters.storageSpaceQuota);
    const result = await call('setQuota', { path, namespaceQuota, storagespaceQuota, storageType: undefined });
    return isFailure(result) ? result : EMPTY_RESPONSE;
  },
};
