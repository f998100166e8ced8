import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import type { SimDatanode, SimNamenodeServices, SimWorld } from '../world/types.js';

/** Reports the damaged replicas of a datanode, as its block scanner does. */
export function scanReplicas(world: SimWorld, node: SimDatanode, server: SimNamenodeServices): void {
  for (const [id, replica] of node.replicas) {
    if (replica.isDamaged !== true) continue;
    const { stamp, text } = replica;
    const helps = (other: SimDatanode) => other !== node && other.isRfs && other.holds(id, stamp);
    if (world.isEnding && (world.leaving.has(node) || !world.datanodes.some(helps))) {
      // Every run must end healthy, so this was only a loose cable.
      replica.isDamaged = false;
      node.verify(id);
    } else {
      const block = { id: id as BlockId, stamp: stamp as GenerationStamp, lengthBytes: text.length };
      server.blocks.reportBadBlock(block, node.id.datanodeUuid, '');
    }
  }
}
