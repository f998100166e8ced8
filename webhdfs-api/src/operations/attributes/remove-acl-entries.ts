import { isFailure } from '@rfs/base/failure';
import { aclToProto, parseAclSpec } from '@rfs/protocol/attributes';
import { parameters } from '../../parameters/index.js';
import { EMPTY_RESPONSE, type MetadataOperation } from '../operation.js';

export const removeAclEntries: MetadataOperation = {
  kind: 'metadata',
  name: 'REMOVEACLENTRIES',
  method: 'PUT',
  summary: 'Removes entries from an access control list. In aclspec they are written without permissions.',
  parameters: [parameters.aclSpec],
  required: [parameters.aclSpec],
  reply: undefined,
  async run({ path, query, call }) {
    const entries = parseAclSpec(query.get(parameters.aclSpec) ?? '', false);
    if (isFailure(entries)) return entries;
    const result = await call('removeAclEntries', { src: path, aclSpec: aclToProto(entries) });
    return isFailure(result) ? result : EMPTY_RESPONSE;
  },
};
