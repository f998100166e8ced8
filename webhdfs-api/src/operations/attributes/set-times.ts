import { isFailure } from '@rfs/base/failure';
import { parameters } from '../../parameters/index.js';
import { EMPTY_RESPONSE, type MetadataOperation } from '../operation.js';

export const setTimes: MetadataOperation = {
  kind: 'metadata',
  name: 'SETTIMES',
  method: 'PUT',
  summary: 'Sets the modification time and the access time.',
  parameters: [parameters.accessTime, parameters.modificationTime],
  reply: undefined,
  async run({ path, query, call }) {
    const mtime = query.get(parameters.modificationTime);
    const result = await call('setTimes', { src: path, mtime, atime: query.get(parameters.accessTime) });
    return isFailure(result) ? result : EMPTY_RESPONSE;
  },
};
