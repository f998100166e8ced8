import { isFailure } from '@rfs/base/failure';
import { parameters } from '../../parameters/index.js';
import { snapshotDiffPageJson, snapshotDiffPageReply } from '../../replies/index.js';
import { jsonResponse, type MetadataOperation } from '../operation.js';

export const getSnapshotDiffListing: MetadataOperation = {
  kind: 'metadata',
  name: 'GETSNAPSHOTDIFFLISTING',
  method: 'GET',
  summary: 'One page of the changes between two snapshots. The next page begins at lastPath and lastIndex.',
  parameters: [
    parameters.oldSnapshotName,
    parameters.snapshotName,
    parameters.snapshotDiffStartPath,
    parameters.snapshotDiffIndex,
  ],
  reply: snapshotDiffPageReply.schema,
  async run({ path, query, call }) {
    const startPath = Buffer.from(query.get(parameters.snapshotDiffStartPath) ?? '');
    const result = await call('getSnapshotDiffReportListing', {
      snapshotRoot: path,
      fromSnapshot: query.get(parameters.oldSnapshotName) ?? '',
      toSnapshot: query.get(parameters.snapshotName) ?? '',
      cursor: { startPath, index: query.get(parameters.snapshotDiffIndex) },
    });
    return isFailure(result) ? result : jsonResponse(snapshotDiffPageReply, snapshotDiffPageJson(result.diffReport));
  },
};
