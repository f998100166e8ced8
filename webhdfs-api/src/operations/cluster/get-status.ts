import { isFailure } from '@rfs/base/failure';
import { fsStatusJson, fsStatusReply } from '../../replies/index.js';
import { jsonResponse, type MetadataOperation } from '../operation.js';

export const getFsStatus: MetadataOperation = {
  kind: 'metadata',
  name: 'GETSTATUS',
  method: 'GET',
  summary: 'The total, used and free space of the file system.',
  parameters: [],
  reply: fsStatusReply.schema,
  async run({ call }) {
    const result = await call('getFsStats', {});
    return isFailure(result) ? result : jsonResponse(fsStatusReply, fsStatusJson(result));
  },
};
