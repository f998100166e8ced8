import { isFailure } from '@rfs/base/failure';
import { parameters } from '../../parameters/index.js';
import { booleanReply } from '../common-replies-and-modes.js';
import { jsonResponse, type MetadataOperation } from '../operation.js';

export const setReplication: MetadataOperation = {
  kind: 'metadata',
  name: 'SETREPLICATION',
  method: 'PUT',
  summary: 'Sets the replication factor of a file. Returns false if the path is not a file.',
  parameters: [parameters.replication],
  reply: booleanReply.schema,
  async run({ path, query, defaults, call }) {
    const replication = query.get(parameters.replication) ?? defaults.replication;
    const result = await call('setReplication', { src: path, replication });
    return isFailure(result) ? result : jsonResponse(booleanReply, result.result);
  },
};
