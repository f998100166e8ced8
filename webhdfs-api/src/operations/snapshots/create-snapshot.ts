import { isFailure } from '@rfs/base/failure';
import { parameters } from '../../parameters/index.js';
import { pathReply } from '../common-replies-and-modes.js';
import { jsonResponse, type MetadataOperation } from '../operation.js';

export const createSnapshot: MetadataOperation = {
  kind: 'metadata',
  name: 'CREATESNAPSHOT',
  method: 'PUT',
  summary: 'Creates a snapshot of a directory and returns its path. The default name is made from the current time.',
  parameters: [parameters.snapshotName],
  reply: pathReply.schema,
  async run({ path, query, call }) {
    const result = await call('createSnapshot', {
      snapshotRoot: path,
      snapshotName: query.get(parameters.snapshotName),
    });
    return isFailure(result) ? result : jsonResponse(pathReply, result.snapshotPath);
  },
};
