import { isFailure } from '@rfs/base/failure';
import { parameters } from '../../parameters/index.js';
import { EMPTY_RESPONSE, type MetadataOperation } from '../operation.js';

export const enableEcPolicy: MetadataOperation = {
  kind: 'metadata',
  name: 'ENABLEECPOLICY',
  method: 'PUT',
  summary: 'Enables an erasure coding policy, so that it can be set on directories.',
  parameters: [parameters.ecPolicy],
  required: [parameters.ecPolicy],
  reply: undefined,
  async run({ query, call }) {
    const result = await call('enableErasureCodingPolicy', { ecPolicyName: query.get(parameters.ecPolicy) ?? '' });
    return isFailure(result) ? result : EMPTY_RESPONSE;
  },
};
