import type { BlockId } from '@rfs/base/ids';
import { internalBlockBytes, internalBlockId } from '@rfs/protocol/erasure-coding';
import type { BlocksWithLocationsProto } from '@rfs/protocol/messages';
import type { BalancerDatanode, MovableBlock } from './model.js';

/** The movable block that `source` holds of a listed block. For a block group, that is the source's internal block. */
export function toMovableBlock(
  listed: BlocksWithLocationsProto['blocks'][number],
  source: BalancerDatanode,
  nodes: ReadonlyMap<string, BalancerDatanode>,
): MovableBlock {
  const { block, datanodeUuids, storageTypes, indices, dataBlockNum: dataUnits, cellSize: cellSizeBytes } = listed;
  const { blockId: id, genStamp: stamp, numBytes: bytes = 0 } = block;
  const locations = datanodeUuids.flatMap((uuid, i) => {
    const node = nodes.get(uuid);
    const type = storageTypes[i];
    return node === undefined || type === undefined ? [] : [{ node, type, unit: indices?.[i] }];
  });
  if (!dataUnits || !cellSizeBytes) return { id, stamp, bytes, locations };
  const own = indices?.[datanodeUuids.indexOf(source.uuid)] ?? 0;
  return {
    id: internalBlockId(id as BlockId, own),
    stamp,
    bytes: internalBlockBytes({ dataUnits, cellSizeBytes }, bytes, own),
    locations: locations.filter(({ unit }) => unit === own),
    siblings: locations.filter(({ unit }) => unit !== own),
  };
}
