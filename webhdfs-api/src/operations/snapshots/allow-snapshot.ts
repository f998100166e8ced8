import { isFailure } from '@rfs/base/failure';
import { EMPTY_RESPONSE, type MetadataOperation } from '../operation.js';

export const allowSnapshot: MetadataOperation = {
  kind: 'metadata',
  name: 'ALLOWSNAPSHOT',
  method: 'PUT',
  summary: 'Allows snapshots of a directory.',
  parameters: [],
  reply: undefined,
  async run({ path, call }) {
    const result = await call('allowSnapshot', { snapshotRoot: path });
    return isFailure(result) ? result : EMPTY_RESPONSE;
  },
};
