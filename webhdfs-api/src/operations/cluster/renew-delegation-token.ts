import { isFailure } from '@rfs/base/failure';
import { tokenFromUrlString } from '@rfs/protocol/tokens';
import { parameters } from '../../parameters/index.js';
import { long, named } from '../../replies/index.js';
import { json, type MetadataOperation } from '../operation.js';

const longReply = named('long', long);

export const renewDelegationToken: MetadataOperation = {
  kind: 'metadata',
  name: 'RENEWDELEGATIONTOKEN',
  method: 'PUT',
  summary: 'Renews a token and returns its new expiry time, in ms since 1970.',
  parameters: [parameters.token],
  required: [parameters.token],
  reply: longReply.schema,
  async run({ query, ask }) {
    const token = tokenFromUrlString(query.get(parameters.token) ?? '');
    if (isFailure(token)) return token;
    const found = await ask('renewDelegationToken', { token });
    return isFailure(found) ? found : json(longReply, found.newExpiryTime);
  },
};
