import { isFailure } from '@rfs/base/failure';
import { EMPTY_RESPONSE_WITH_CHARSET, type MetadataOperation } from '../operation.js';

export const unsetStoragePolicy: MetadataOperation = {
  kind: 'metadata',
  name: 'UNSETSTORAGEPOLICY',
  method: 'POST',
  summary: 'Removes the storage policy that was set for a path. Then the policy of its parent applies.',
  parameters: [],
  reply: undefined,
  async run({ path, call }) {
    const result = await call('unsetStoragePolicy', { src: path });
    return isFailure(result) ? result : EMPTY_RESPONSE_WITH_CHARSET;
  },
};
