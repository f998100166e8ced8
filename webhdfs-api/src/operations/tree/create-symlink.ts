import { isFailure } from '@rfs/base/failure';
import { parameters } from '../../parameters/index.js';
import { EMPTY_RESPONSE, type MetadataOperation } from '../operation.js';

/** The same mode as PermissionParam.getDefaultSymLinkFsPermission. */
const LINK_MODE = 0o777;

export const createSymlink: MetadataOperation = {
  kind: 'metadata',
  name: 'CREATESYMLINK',
  method: 'PUT',
  summary: 'Creates a symbolic link to destination.',
  parameters: [parameters.destination, parameters.createParent],
  required: [parameters.destination],
  reply: undefined,
  async run({ path, query, call }) {
    const target = query.get(parameters.destination) ?? '';
    const createParent = query.get(parameters.createParent);
    const result = await call('createSymlink', { target, link: path, dirPerm: { perm: LINK_MODE }, createParent });
    return isFailure(result) ? result : EMPTY_RESPONSE;
  },
};
