import { isFailure } from '@rfs/base/failure';
import { EMPTY_RESPONSE, type MetadataOperation } from '../operation.js';

export const removeDefaultAcl: MetadataOperation = {
  kind: 'metadata',
  name: 'REMOVEDEFAULTACL',
  method: 'PUT',
  summary: 'Removes the default access control list of a directory, which new files and directories in it inherit.',
  parameters: [],
  reply: undefined,
  async run({ path, call }) {
    const result = await call('removeDefaultAcl', { src: path });
    return isFailure(result) ? result : EMPTY_RESPONSE;
  },
};
