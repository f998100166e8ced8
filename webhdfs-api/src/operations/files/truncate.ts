import { isFailure } from '@rfs/base/failure';
import { parameters } from '../../parameters/index.js';
import { booleanReply } from '../common-replies-and-modes.js';
import { jsonResponse, type MetadataOperation } from '../operation.js';

export const truncate: MetadataOperation = {
  kind: 'metadata',
  name: 'TRUNCATE',
  method: 'POST',
  summary: 'Truncates a file. Returns false when its last block must be recovered first.',
  parameters: [parameters.newLength],
  required: [parameters.newLength],
  reply: booleanReply.schema,
  async run({ path, query, clientName, call }) {
    const newLength = query.get(parameters.newLength) ?? 0;
    const result = await call('truncate', { src: path, newLength, clientName: clientName() });
    return isFailure(result) ? result : jsonResponse(booleanReply, result.result);
  },
};
