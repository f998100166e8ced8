import { isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import { tokenUrlString } from '@rfs/protocol/tokens';
import { parameters } from '../../parameters/index.js';
import { named, nullable, record, string } from '../../replies/index.js';
import { json, type MetadataOperation } from '../operation.js';

const tokenReply = named('Token', nullable(record<{ urlString: string }>({ urlString: string })));

export const getDelegationToken: MetadataOperation = {
  kind: 'metadata',
  name: 'GETDELEGATIONTOKEN',
  method: 'GET',
  summary: 'Creates a token that can be used instead of a password. Returns null when the server needs no tokens.',
  parameters: [parameters.renewer, parameters.tokenKind, parameters.tokenService],
  reply: tokenReply.schema,
  async run({ user, isOverTls, query, ask }) {
    if (query.get(parameters.delegation)) {
      return failure('IllegalArgumentException', 'delegation parameter is not null.');
    }
    const found = await ask('getDelegationToken', { renewer: query.get(parameters.renewer) || user });
    if (isFailure(found)) return found;
    const { token } = found;
    if (token === undefined) return json(tokenReply, null);
    const kind = query.get(parameters.tokenKind) || (isOverTls ? 'SWEBHDFS delegation' : 'WEBHDFS delegation');
    const service = query.get(parameters.tokenService) || token.service;
    return json(tokenReply, { urlString: tokenUrlString({ ...token, kind, service }) });
  },
};
