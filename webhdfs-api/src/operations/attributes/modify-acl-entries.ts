import { isFailure } from '@rfs/base/failure';
import { aclToProto, parseAclSpec } from '@rfs/protocol/attributes';
import { parameters } from '../../parameters/index.js';
import { EMPTY_RESPONSE, type MetadataOperation } from '../operation.js';

export const modifyAclEntries: MetadataOperation = {
  kind: 'metadata',
  name: 'MODIFYACLENTRIES',
  method: 'PUT',
  summary: 'Adds entries to an access control list. An existing entry for the same user or group is replaced.',
  parameters: [parameters.aclSpec],
  required: [parameters.aclSpec],
  reply: undefined,
  async run({ path, query, call }) {
    const entries = parseAclSpec(query.get(parameters.aclSpec) ?? '', true);
    if (isFailure(entries)) return entries;
    const result = await call('modifyAclEntries', { src: path, aclSpec: aclToProto(entries) });
    return isFailure(result) ? result : EMPTY_RESPONSE;
  },
};
