import { isFailure } from '@rfs/base/failure';
import { EMPTY_RESPONSE, type MetadataOperation } from '../operation.js';

export const satisfyStoragePolicy: MetadataOperation = {
  kind: 'metadata',
  name: 'SATISFYSTORAGEPOLICY',
  method: 'PUT',
  summary: 'Moves blocks to the storage types of their policy. Refused when the server does not support this.',
  parameters: [],
  reply: undefined,
  async run({ path, call }) {
    const result = await call('satisfyStoragePolicy', { src: path });
    return isFailure(result) ? result : EMPTY_RESPONSE;
  },
};
