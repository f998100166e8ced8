import type { BlockId } from '@rfs/base/ids';
import type { BlockManager } from '../../blocks/index.js';
import { pathOf, type StateMachine } from '../../namespace/index.js';
import type { InodePathFinder } from './routing-plan.js';

/** Resolves the paths of the inodes and blocks that this nameservice owns, and of shared directories. */
export function createOwnedInodePathFinder(
  machine: StateMachine,
  blocks: Pick<BlockManager, 'ownerOf'>,
): InodePathFinder {
  return ({ inodeId, blockId }) => {
    const id = inodeId ?? blocks.ownerOf(blockId as BlockId);
    const inode = id === undefined ? undefined : machine.tree.byId(id);
    return inode && pathOf(inode);
  };
}
