import { isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import { tokenUrlString } from '@rfs/protocol/tokens';
import { parameters } from '../../parameters/index.js';
import { jsonNullable, jsonObject, jsonString, withJsonRootKey } from '../../replies/index.js';
import { jsonResponse, type MetadataOperation } from '../operation.js';

const tokenReply = withJsonRootKey('Token', jsonNullable(jsonObject<{ urlString: string }>({ urlString: jsonString })));

export const getDelegationToken: MetadataOperation = {
  kind: 'metadata',
  name: 'GETDELEGATIONTOKEN',
  method: 'GET',
  summary: 'Creates a token that can be used instead of a password. Returns null when the server needs no tokens.',
  parameters: [parameters.renewer, parameters.tokenKind, parameters.tokenService],
  reply: tokenReply.schema,
  async run({ user, isOverTls, query, call }) {
    if (query.get(parameters.delegation)) {
      return failure('IllegalArgumentException', 'delegation parameter is not null.');
    }
    const result = await call('getDelegationToken', { renewer: query.get(parameters.renewer) || user });
    if (isFailure(result)) return result;
    const { token } = result;
    if (token === undefined) return jsonResponse(tokenReply, null);
    const kind = query.get(parameters.tokenKind) || (isOverTls ? 'SWEBHDFS delegation' : 'WEBHDFS delegation');
    const service = query.get(parameters.tokenService) || token.service;
    return jsonResponse(tokenReply, { urlString: tokenUrlString({ ...token, kind, service }) });
  },
};
