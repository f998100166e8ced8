import { isFailure } from '@rfs/base/failure';
import { tokenFromUrlString } from '@rfs/protocol/tokens';
import { parameters } from '../../parameters/index.js';
import { jsonLong, withJsonRootKey } from '../../replies/index.js';
import { jsonResponse, type MetadataOperation } from '../operation.js';

const longReply = withJsonRootKey('long', jsonLong);

export const renewDelegationToken: MetadataOperation = {
  kind: 'metadata',
  name: 'RENEWDELEGATIONTOKEN',
  method: 'PUT',
  summary: 'Renews a token and returns its new expiry time, in ms since 1970.',
  parameters: [parameters.token],
  required: [parameters.token],
  reply: longReply.schema,
  async run({ query, call }) {
    const token = tokenFromUrlString(query.get(parameters.token) ?? '');
    if (isFailure(token)) return token;
    const result = await call('renewDelegationToken', { token });
    return isFailure(result) ? result : jsonResponse(longReply, result.newExpiryTime);
  },
};
