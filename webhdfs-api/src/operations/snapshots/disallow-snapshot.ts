import { isFailure } from '@rfs/base/failure';
import { DONE, type MetadataOperation } from '../operation.js';

export const disallowSnapshot: MetadataOperation = {
  kind: 'metadata',
  name: 'DISALLOWSNAPSHOT',
  method: 'PUT',
  summary: 'Disallows snapshots of a directory. The directory must have no snapshots.',
  parameters: [],
  reply: undefined,
  async run({ path, ask }) {
    const found = await ask('disallowSnapshot', { snapshotRoot: path });
    return isFailure(found) ? found : DONE;
  },
};
