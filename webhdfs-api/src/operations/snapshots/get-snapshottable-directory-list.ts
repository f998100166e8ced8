import { isFailure } from '@rfs/base/failure';
import { snapshottableDirectoriesJson, snapshottableDirectoriesReply } from '../../replies/index.js';
import { jsonResponse, type MetadataOperation } from '../operation.js';

export const getSnapshottableDirectoryList: MetadataOperation = {
  kind: 'metadata',
  name: 'GETSNAPSHOTTABLEDIRECTORYLIST',
  method: 'GET',
  summary: 'The snapshottable directories of the user, or all of them for a superuser. The path is ignored.',
  parameters: [],
  reply: snapshottableDirectoriesReply.schema,
  async run({ call }) {
    const result = await call('getSnapshottableDirListing', {});
    if (isFailure(result)) return result;
    return jsonResponse(snapshottableDirectoriesReply, snapshottableDirectoriesJson(result.snapshottableDirList));
  },
};
