import { isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import { parameters } from '../../parameters/index.js';
import { EMPTY_RESPONSE, type MetadataOperation } from '../operation.js';

export const setOwner: MetadataOperation = {
  kind: 'metadata',
  name: 'SETOWNER',
  method: 'PUT',
  summary: 'Sets the owner, the group or both.',
  parameters: [parameters.group, parameters.owner],
  reply: undefined,
  async run({ path, query, call }) {
    const username = query.get(parameters.owner);
    const groupname = query.get(parameters.group);
    if (username === undefined && groupname === undefined) {
      return failure('IllegalArgumentException', 'Both owner and group are empty.');
    }
    const result = await call('setOwner', { src: path, username, groupname });
    return isFailure(result) ? result : EMPTY_RESPONSE;
  },
};
