import { isFailure } from '@rfs/base/failure';
import { parameters } from '../../parameters/index.js';
import { locatedBlocksJson, locatedBlocksReply } from '../../replies/index.js';
import { jsonResponse, type MetadataOperation } from '../operation.js';
import { locateBlocksInRange } from './block-range.js';

export const getBlockLocations: MetadataOperation = {
  kind: 'metadata',
  name: 'GET_BLOCK_LOCATIONS',
  method: 'GET',
  summary: 'The blocks of a range and their datanodes, with all details of the RPC protocol.',
  parameters: [parameters.length, parameters.offset],
  reply: locatedBlocksReply.schema,
  async run(request) {
    const result = await locateBlocksInRange(request);
    return isFailure(result) ? result : jsonResponse(locatedBlocksReply, locatedBlocksJson(result));
  },
};
