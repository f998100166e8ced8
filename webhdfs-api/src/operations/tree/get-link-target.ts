import { isFailure } from '@rfs/base/failure';
import { pathReply } from '../common-replies-and-modes.js';
import { jsonResponse, type MetadataOperation } from '../operation.js';

export const getLinkTarget: MetadataOperation = {
  kind: 'metadata',
  name: 'GETLINKTARGET',
  method: 'GET',
  summary: 'The target of a symbolic link.',
  parameters: [],
  reply: pathReply.schema,
  async run({ path, call }) {
    const result = await call('getLinkTarget', { path });
    return isFailure(result) ? result : jsonResponse(pathReply, result.targetPath ?? '');
  },
};
