import { isFailure } from '@rfs/base/failure';
import { aclToProto, parseAclSpec } from '@rfs/protocol/attributes';
import { parameters } from '../../parameters/index.js';
import { EMPTY_RESPONSE, type MetadataOperation } from '../operation.js';

export const setAcl: MetadataOperation = {
  kind: 'metadata',
  name: 'SETACL',
  method: 'PUT',
  summary: 'Replaces the whole access control list.',
  parameters: [parameters.aclSpec],
  required: [parameters.aclSpec],
  reply: undefined,
  async run({ path, query, call }) {
    const entries = parseAclSpec(query.get(parameters.aclSpec) ?? '', true);
    if (isFailure(entries)) return entries;
    const result = await call('setAcl', { src: path, aclSpec: aclToProto(entries) });
    return isFailure(result) ? result : EMPTY_RESPONSE;
  },
};
