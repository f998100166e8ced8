import { isFailure } from '@rfs/base/failure';
import { parameters } from '../../parameters/index.js';
import { EMPTY_RESPONSE, type MetadataOperation } from '../operation.js';

export const setEcPolicy: MetadataOperation = {
  kind: 'metadata',
  name: 'SETECPOLICY',
  method: 'PUT',
  summary: 'Sets the erasure coding policy for new files in a directory.',
  parameters: [parameters.ecPolicy],
  required: [parameters.ecPolicy],
  reply: undefined,
  async run({ path, query, call }) {
    const result = await call('setErasureCodingPolicy', {
      src: path,
      ecPolicyName: query.get(parameters.ecPolicy) ?? '',
    });
    return isFailure(result) ? result : EMPTY_RESPONSE;
  },
};
