import { isFailure } from '@rfs/base/failure';
import { parameters } from '../../parameters/index.js';
import { EMPTY_RESPONSE, type MetadataOperation } from '../operation.js';

export const disableEcPolicy: MetadataOperation = {
  kind: 'metadata',
  name: 'DISABLEECPOLICY',
  method: 'PUT',
  summary: 'Disables an erasure coding policy, so that it cannot be set on more directories.',
  parameters: [parameters.ecPolicy],
  required: [parameters.ecPolicy],
  reply: undefined,
  async run({ query, call }) {
    const result = await call('disableErasureCodingPolicy', { ecPolicyName: query.get(parameters.ecPolicy) ?? '' });
    return isFailure(result) ? result : EMPTY_RESPONSE;
  },
};
