import { isFailure } from '@rfs/base/failure';
import { parseXAttrName } from '@rfs/protocol/attributes';
import { parameters } from '../../parameters/index.js';
import { EMPTY_RESPONSE, type MetadataOperation } from '../operation.js';

export const removeXAttr: MetadataOperation = {
  kind: 'metadata',
  name: 'REMOVEXATTR',
  method: 'PUT',
  summary: 'Removes an extended attribute.',
  parameters: [parameters.xattrName],
  required: [parameters.xattrName],
  reply: undefined,
  async run({ path, query, call }) {
    const xAttr = parseXAttrName(query.get(parameters.xattrName)[0] ?? '');
    if (isFailure(xAttr)) return xAttr;
    const result = await call('removeXAttr', { src: path, xAttr });
    return isFailure(result) ? result : EMPTY_RESPONSE;
  },
};
