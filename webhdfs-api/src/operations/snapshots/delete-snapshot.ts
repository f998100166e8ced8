import { isFailure } from '@rfs/base/failure';
import { parameters } from '../../parameters/index.js';
import { EMPTY_RESPONSE, type MetadataOperation } from '../operation.js';

export const deleteSnapshot: MetadataOperation = {
  kind: 'metadata',
  name: 'DELETESNAPSHOT',
  method: 'DELETE',
  summary: 'Deletes a snapshot.',
  parameters: [parameters.snapshotName],
  required: [parameters.snapshotName],
  reply: undefined,
  async run({ path, query, call }) {
    const result = await call('deleteSnapshot', {
      snapshotRoot: path,
      snapshotName: query.get(parameters.snapshotName) ?? '',
    });
    return isFailure(result) ? result : EMPTY_RESPONSE;
  },
};
