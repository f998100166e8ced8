import { type Failure, isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import type { LocatedBlocksProto } from '@rfs/protocol/messages';
import { parameters } from '../../parameters/index.js';
import type { MetadataRequest } from '../operation.js';

/** The blocks of the range in a request. Without a length, these are all blocks from the offset on. */
export async function locateBlocksInRange({
  path,
  query,
  call,
}: MetadataRequest): Promise<LocatedBlocksProto | Failure> {
  const length = query.get(parameters.length) ?? Number.MAX_SAFE_INTEGER;
  const result = await call('getBlockLocations', { src: path, offset: query.get(parameters.offset), length });
  if (isFailure(result)) return result;
  return result.locations ?? failure('FileNotFoundException', `File does not exist: ${path}`);
}
