import { isFailure } from '@rfs/base/failure';
import { ecPoliciesReply, ecPolicyInfoJson } from '../../replies/index.js';
import { jsonResponse, type MetadataOperation } from '../operation.js';

export const getEcPolicies: MetadataOperation = {
  kind: 'metadata',
  name: 'GETECPOLICIES',
  method: 'GET',
  summary: 'All erasure coding policies, and whether each is enabled.',
  parameters: [],
  reply: ecPoliciesReply.schema,
  async run({ call }) {
    const result = await call('getErasureCodingPolicies', {});
    return isFailure(result) ? result : jsonResponse(ecPoliciesReply, result.ecPolicies.map(ecPolicyInfoJson));
  },
};
