import { isFailure } from '@rfs/base/failure';
import { decodeXAttrValue, parseXAttrName } from '@rfs/protocol/attributes';
import { XAttrSetFlagProto } from '@rfs/protocol/messages';
import { parameters } from '../../parameters/index.js';
import { EMPTY_RESPONSE, type MetadataOperation } from '../operation.js';

export const setXAttr: MetadataOperation = {
  kind: 'metadata',
  name: 'SETXATTR',
  method: 'PUT',
  summary: 'Sets an extended attribute.',
  parameters: [parameters.xattrName, parameters.xattrValue, parameters.xattrFlag],
  required: [parameters.xattrName, parameters.xattrFlag],
  reply: undefined,
  async run({ path, query, call }) {
    const text = query.get(parameters.xattrValue);
    const value = text === undefined ? undefined : decodeXAttrValue(text);
    if (isFailure(value)) return value;
    const xAttr = parseXAttrName(query.get(parameters.xattrName)[0] ?? '', value);
    if (isFailure(xAttr)) return xAttr;
    const flag = query.get(parameters.xattrFlag).reduce((flags, name) => flags | XAttrSetFlagProto[`XATTR_${name}`], 0);
    const result = await call('setXAttr', { src: path, xAttr, flag });
    return isFailure(result) ? result : EMPTY_RESPONSE;
  },
};
