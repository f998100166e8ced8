import { isFailure } from '@rfs/base/failure';
import { snapshotsJson, snapshotsReply } from '../../replies/index.js';
import { jsonResponse, type MetadataOperation } from '../operation.js';

export const getSnapshotList: MetadataOperation = {
  kind: 'metadata',
  name: 'GETSNAPSHOTLIST',
  method: 'GET',
  summary: 'The snapshots of a directory.',
  parameters: [],
  reply: snapshotsReply.schema,
  async run({ path, call }) {
    const result = await call('getSnapshotListing', { snapshotRoot: path });
    return isFailure(result) ? result : jsonResponse(snapshotsReply, snapshotsJson(result.snapshotList));
  },
};
