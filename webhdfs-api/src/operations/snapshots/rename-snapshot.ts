import { isFailure } from '@rfs/base/failure';
import { parameters } from '../../parameters/index.js';
import { EMPTY_RESPONSE, type MetadataOperation } from '../operation.js';

export const renameSnapshot: MetadataOperation = {
  kind: 'metadata',
  name: 'RENAMESNAPSHOT',
  method: 'PUT',
  summary: 'Renames a snapshot.',
  parameters: [parameters.oldSnapshotName, parameters.snapshotName],
  required: [parameters.oldSnapshotName, parameters.snapshotName],
  reply: undefined,
  async run({ path, query, call }) {
    const result = await call('renameSnapshot', {
      snapshotRoot: path,
      snapshotOldName: query.get(parameters.oldSnapshotName) ?? '',
      snapshotNewName: query.get(parameters.snapshotName) ?? '',
    });
    return isFailure(result) ? result : EMPTY_RESPONSE;
  },
};
