import { isFailure } from '@rfs/base/failure';
import { parameters } from '../../parameters/index.js';
import { booleanReply, DEFAULT_DIRECTORY_MODE } from '../common-replies-and-modes.js';
import { jsonResponse, type MetadataOperation } from '../operation.js';

export const mkdirs: MetadataOperation = {
  kind: 'metadata',
  name: 'MKDIRS',
  method: 'PUT',
  summary: 'Creates a directory and its missing parents.',
  parameters: [parameters.permission, parameters.unmaskedPermission],
  reply: booleanReply.schema,
  async run({ path, query, call }) {
    const masked = { perm: query.get(parameters.permission) ?? DEFAULT_DIRECTORY_MODE };
    const perm = query.get(parameters.unmaskedPermission);
    const unmasked = perm === undefined ? undefined : { perm };
    const result = await call('mkdirs', { src: path, masked, createParent: true, unmasked });
    return isFailure(result) ? result : jsonResponse(booleanReply, result.result);
  },
};
