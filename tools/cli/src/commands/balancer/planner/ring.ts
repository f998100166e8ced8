import type { BlocksWithLocationsProto } from '@rfs/protocol/messages';
import { blockOf } from './listed-block.js';
import { type Block, type Node, StorageGroup, type Task } from './model.js';
import { SourceNode } from './moves.js';

/**
 * The moves of a source datanode with ring placement, for each of its storage types. Every listed replica moves to the
 * target that the namenode names, if that datanode takes part. Utilization is ignored.
 */
export function ringSources(
  node: Node,
  misplaced: BlocksWithLocationsProto['blocks'],
  nodes: ReadonlyMap<string, Node>,
  takesPart: (node: Node) => boolean,
): SourceNode[] {
  const byType = new Map<StorageGroup['type'], (Block & { readonly target: Node })[]>();
  for (const listed of misplaced) {
    const target = nodes.get(listed.rfsTarget ?? '');
    const type = listed.storageTypes[listed.datanodeUuids.indexOf(node.uuid)];
    if (target === undefined || type === undefined || !takesPart(target)) continue;
    const blocks = byType.get(type) ?? [];
    blocks.push({ ...blockOf(listed, node, nodes), target });
    byType.set(type, blocks);
  }
  return [...byType].map(([type, blocks]) => {
    const groupOn = (each: Node) => new StorageGroup(each, type, 0, Number.POSITIVE_INFINITY);
    const source = groupOn(node);
    const tasks = new Map<Node, Task>();
    for (const { target, bytes } of blocks) {
      const task = tasks.get(target) ?? { source, target: groupOn(target), leftBytes: 0 };
      task.leftBytes += bytes;
      tasks.set(target, task);
    }
    const sourceNode = new SourceNode(source, [...tasks.values()]);
    sourceNode.blocks = blocks;
    sourceNode.wantedBytes = 0;
    return sourceNode;
  });
}
