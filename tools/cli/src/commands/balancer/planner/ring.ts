import type { BlocksWithLocationsProto } from '@rfs/protocol/messages';
import { toMovableBlock } from './listed-block.js';
import { type BalancerDatanode, type BalancingTask, type MovableBlock, StorageGroup } from './model.js';
import { BalancerSourceNode } from './moves.js';

/**
 * The moves of a source datanode with ring placement, for each of its storage types. Every listed replica moves to the
 * target that the namenode names, if that datanode takes part. Utilization is ignored.
 */
export function ringPlacementMoveSources(
  node: BalancerDatanode,
  misplaced: BlocksWithLocationsProto['blocks'],
  nodes: ReadonlyMap<string, BalancerDatanode>,
  takesPart: (node: BalancerDatanode) => boolean,
): BalancerSourceNode[] {
  const byType = new Map<StorageGroup['type'], (MovableBlock & { readonly target: BalancerDatanode })[]>();
  for (const listed of misplaced) {
    const target = nodes.get(listed.rfsTarget ?? '');
    const type = listed.storageTypes[listed.datanodeUuids.indexOf(node.uuid)];
    if (target === undefined || type === undefined || !takesPart(target)) continue;
    const blocks = byType.get(type) ?? [];
    blocks.push({ ...toMovableBlock(listed, node, nodes), target });
    byType.set(type, blocks);
  }
  return [...byType].map(([type, blocks]) => {
    const groupOn = (each: BalancerDatanode) => new StorageGroup(each, type, 0, Number.POSITIVE_INFINITY);
    const source = groupOn(node);
    const tasks = new Map<BalancerDatanode, BalancingTask>();
    for (const { target, bytes } of blocks) {
      const task = tasks.get(target) ?? { source, target: groupOn(target), leftBytes: 0 };
      task.leftBytes += bytes;
      tasks.set(target, task);
    }
    const sourceNode = new BalancerSourceNode(source, [...tasks.values()]);
    sourceNode.blocks = blocks;
    sourceNode.wantedBytes = 0;
    return sourceNode;
  });
}
