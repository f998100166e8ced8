import { isFailure } from '@rfs/base/failure';
import { EMPTY_RESPONSE_WITH_CHARSET, type MetadataOperation } from '../operation.js';

export const unsetEcPolicy: MetadataOperation = {
  kind: 'metadata',
  name: 'UNSETECPOLICY',
  method: 'POST',
  summary: 'Removes the erasure coding policy that was set for a directory.',
  parameters: [],
  reply: undefined,
  async run({ path, call }) {
    const result = await call('unsetErasureCodingPolicy', { src: path });
    return isFailure(result) ? result : EMPTY_RESPONSE_WITH_CHARSET;
  },
};
