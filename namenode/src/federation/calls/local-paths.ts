import type { BlockId } from '@rfs/base/ids';
import type { BlockManager } from '../../blocks/index.js';
import { pathOf, type StateMachine } from '../../namespace/index.js';
import type { PathFinder } from './plan.js';

/** Resolves the paths of the inodes and blocks that this nameservice owns, and of shared directories. */
export function localPaths(machine: StateMachine, blocks: Pick<BlockManager, 'ownerOf'>): PathFinder {
  return ({ inodeId, blockId }) => {
    const id = inodeId ?? blocks.ownerOf(blockId as BlockId);
    const inode = id === undefined ? undefined : machine.tree.byId(id);
    return inode && pathOf(inode);
  };
}
