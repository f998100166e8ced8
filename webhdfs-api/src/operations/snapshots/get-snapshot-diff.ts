import { isFailure } from '@rfs/base/failure';
import { parameters } from '../../parameters/index.js';
import { snapshotDiffJson, snapshotDiffReply } from '../../replies/index.js';
import { jsonResponse, type MetadataOperation } from '../operation.js';

export const getSnapshotDiff: MetadataOperation = {
  kind: 'metadata',
  name: 'GETSNAPSHOTDIFF',
  method: 'GET',
  summary: 'The changes between two snapshots of a directory. A missing name stands for the current state.',
  parameters: [parameters.oldSnapshotName, parameters.snapshotName],
  reply: snapshotDiffReply.schema,
  async run({ path, query, call }) {
    const result = await call('getSnapshotDiffReport', {
      snapshotRoot: path,
      fromSnapshot: query.get(parameters.oldSnapshotName) ?? '',
      toSnapshot: query.get(parameters.snapshotName) ?? '',
    });
    return isFailure(result) ? result : jsonResponse(snapshotDiffReply, snapshotDiffJson(result.diffReport));
  },
};
