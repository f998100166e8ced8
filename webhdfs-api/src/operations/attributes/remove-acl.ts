import { isFailure } from '@rfs/base/failure';
import { EMPTY_RESPONSE, type MetadataOperation } from '../operation.js';

export const removeAcl: MetadataOperation = {
  kind: 'metadata',
  name: 'REMOVEACL',
  method: 'PUT',
  summary: 'Removes the access control list except the entries for owner, group and others.',
  parameters: [],
  reply: undefined,
  async run({ path, call }) {
    const result = await call('removeAcl', { src: path });
    return isFailure(result) ? result : EMPTY_RESPONSE;
  },
};
