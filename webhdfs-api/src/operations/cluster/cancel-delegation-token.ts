import { isFailure } from '@rfs/base/failure';
import { tokenFromUrlString } from '@rfs/protocol/tokens';
import { parameters } from '../../parameters/index.js';
import { EMPTY_RESPONSE, type MetadataOperation } from '../operation.js';

export const cancelDelegationToken: MetadataOperation = {
  kind: 'metadata',
  name: 'CANCELDELEGATIONTOKEN',
  method: 'PUT',
  summary: 'Cancels a token.',
  parameters: [parameters.token],
  required: [parameters.token],
  reply: undefined,
  async run({ query, call }) {
    const token = tokenFromUrlString(query.get(parameters.token) ?? '');
    if (isFailure(token)) return token;
    const result = await call('cancelDelegationToken', { token });
    return isFailure(result) ? result : EMPTY_RESPONSE;
  },
};
