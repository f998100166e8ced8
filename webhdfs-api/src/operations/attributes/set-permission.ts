import { isFailure } from '@rfs/base/failure';
import { parameters } from '../../parameters/index.js';
import { DEFAULT_DIRECTORY_MODE } from '../common-replies-and-modes.js';
import { EMPTY_RESPONSE, type MetadataOperation } from '../operation.js';

export const setPermission: MetadataOperation = {
  kind: 'metadata',
  name: 'SETPERMISSION',
  method: 'PUT',
  summary: 'Sets the permission bits.',
  parameters: [parameters.permission],
  reply: undefined,
  async run({ path, query, call }) {
    const perm = query.get(parameters.permission) ?? DEFAULT_DIRECTORY_MODE;
    const result = await call('setPermission', { src: path, permission: { perm } });
    return isFailure(result) ? result : EMPTY_RESPONSE;
  },
};
