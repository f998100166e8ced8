import { isFailure } from '@rfs/base/failure';
import { parseXAttrName } from '@rfs/protocol/attributes';
import type { XAttrProto } from '@rfs/protocol/messages';
import { parameters } from '../../parameters/index.js';
import { xattrsJson, xattrsReply } from '../../replies/index.js';
import { jsonResponse, type MetadataOperation } from '../operation.js';

export const getXAttrs: MetadataOperation = {
  kind: 'metadata',
  name: 'GETXATTRS',
  method: 'GET',
  summary: 'The named extended attributes, or all of them.',
  parameters: [parameters.xattrName, parameters.xattrEncoding],
  required: [parameters.xattrEncoding],
  reply: xattrsReply.schema,
  async run({ path, query, call }) {
    const xAttrs: XAttrProto[] = [];
    for (const name of query.get(parameters.xattrName)) {
      const xattr = parseXAttrName(name);
      if (isFailure(xattr)) return xattr;
      xAttrs.push(xattr);
    }
    const result = await call('getXAttrs', { src: path, xAttrs });
    if (isFailure(result)) return result;
    return jsonResponse(xattrsReply, xattrsJson(result.xAttrs, query.get(parameters.xattrEncoding) ?? 'TEXT'));
  },
};
