import { isFailure } from '@rfs/base/failure';
import { xattrNamesJson, xattrNamesReply } from '../../replies/index.js';
import { jsonResponse, type MetadataOperation } from '../operation.js';

export const listXAttrs: MetadataOperation = {
  kind: 'metadata',
  name: 'LISTXATTRS',
  method: 'GET',
  summary: 'The names of the extended attributes, as a JSON array inside a string.',
  parameters: [],
  reply: xattrNamesReply.schema,
  async run({ path, call }) {
    const result = await call('listXAttrs', { src: path });
    return isFailure(result) ? result : jsonResponse(xattrNamesReply, xattrNamesJson(result.xAttrs));
  },
};
