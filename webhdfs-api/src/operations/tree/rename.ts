import { isFailure } from '@rfs/base/failure';
import { parameters } from '../../parameters/index.js';
import { booleanReply } from '../common-replies-and-modes.js';
import { EMPTY_RESPONSE, jsonResponse, type MetadataOperation } from '../operation.js';

export const rename: MetadataOperation = {
  kind: 'metadata',
  name: 'RENAME',
  method: 'PUT',
  summary: 'Renames a file or directory. On failure, it returns an error with renameoptions, and false without them.',
  parameters: [parameters.destination, parameters.renameOptions],
  required: [parameters.destination],
  reply: booleanReply.schema,
  async run({ path, query, call }) {
    const options = query.get(parameters.renameOptions);
    const target = { src: path, dst: query.get(parameters.destination) ?? '' };
    if (options.length === 0) {
      const result = await call('rename', target);
      return isFailure(result) ? result : jsonResponse(booleanReply, result.result);
    }
    const result = await call('rename2', {
      ...target,
      overwriteDest: options.includes('OVERWRITE'),
      moveToTrash: options.includes('TO_TRASH'),
    });
    return isFailure(result) ? result : EMPTY_RESPONSE;
  },
};
