import { isFailure } from '@rfs/base/failure';
import { EMPTY_RESPONSE, type MetadataOperation } from '../operation.js';

export const disallowSnapshot: MetadataOperation = {
  kind: 'metadata',
  name: 'DISALLOWSNAPSHOT',
  method: 'PUT',
  summary: 'Disallows snapshots of a directory. The directory must have no snapshots.',
  parameters: [],
  reply: undefined,
  async run({ path, call }) {
    const result = await call('disallowSnapshot', { snapshotRoot: path });
    return isFailure(result) ? result : EMPTY_RESPONSE;
  },
};
