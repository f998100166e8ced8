import { isFailure } from '@rfs/base/failure';
import { parameters } from '../../parameters/index.js';
import { blockLocationsJson, blockLocationsReply } from '../../replies/index.js';
import { jsonResponse, type MetadataOperation } from '../operation.js';
import { locateBlocksInRange } from './block-range.js';

export const getFileBlockLocations: MetadataOperation = {
  kind: 'metadata',
  name: 'GETFILEBLOCKLOCATIONS',
  method: 'GET',
  summary: 'The hosts that have the blocks of a range.',
  parameters: [parameters.length, parameters.offset],
  reply: blockLocationsReply.schema,
  async run(request) {
    const result = await locateBlocksInRange(request);
    return isFailure(result) ? result : jsonResponse(blockLocationsReply, blockLocationsJson(result));
  },
};
