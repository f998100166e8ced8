import { isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import { parameters } from '../../parameters/index.js';
import { EMPTY_RESPONSE, type MetadataOperation } from '../operation.js';

export const setStoragePolicy: MetadataOperation = {
  kind: 'metadata',
  name: 'SETSTORAGEPOLICY',
  method: 'PUT',
  summary: 'Sets the storage policy of a file or directory, which decides the storage types for its blocks.',
  parameters: [parameters.storagePolicy],
  reply: undefined,
  async run({ path, query, call }) {
    const policyName = query.get(parameters.storagePolicy);
    if (policyName === undefined) return failure('IllegalArgumentException', 'Storage policy name is empty.');
    const result = await call('setStoragePolicy', { src: path, policyName });
    return isFailure(result) ? result : EMPTY_RESPONSE;
  },
};
