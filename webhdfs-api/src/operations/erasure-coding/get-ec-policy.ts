import { isFailure } from '@rfs/base/failure';
import { ecPolicyJson, ecPolicyReply } from '../../replies/index.js';
import { jsonResponse, type MetadataOperation } from '../operation.js';

export const getEcPolicy: MetadataOperation = {
  kind: 'metadata',
  name: 'GETECPOLICY',
  method: 'GET',
  summary: 'The erasure coding policy of a file or directory; null when its data is replicated.',
  parameters: [],
  reply: ecPolicyReply.schema,
  async run({ path, call }) {
    const result = await call('getErasureCodingPolicy', { src: path });
    if (isFailure(result)) return result;
    return jsonResponse(ecPolicyReply, result.ecPolicy === undefined ? null : ecPolicyJson(result.ecPolicy));
  },
};
