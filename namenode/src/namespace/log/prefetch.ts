import { isDefect, isFailure } from '@rfs/base/failure';
import type { RowMissScope } from '@rfs/base/store';
import type { InodePathOrId } from '../commands/footprint.js';
import { type Inode, InodeKind } from '../inodes/inode.js';
import { commandDefinitionOf } from '../ops/index.js';
import { INTERNAL_CALLER } from '../permissions/caller.js';
import { PathResolutionMode, resolvePath } from '../permissions/resolve.js';
import { TablePrefix } from '../rows/keys.js';
import { aclOf, xattrsOf } from '../tree/attributes.js';
import { blockFromEnd } from '../tree/last-blocks.js';
import type { InodeTree } from '../tree/tree.js';
import { LogCommandDecoder } from './entries.js';

/** The number of a file's blocks that a deletion removes immediately. */
const FIRST_BLOCKS = 256;

/**
 * Reads the rows that a command will probably need, so that a remote store has them in its cache when the command is
 * applied (the prefetch phase of TigerBeetle). Correctness does not depend on the prefetch being complete.
 */
export class CommandRowPrefetcher {
  private readonly tree: InodeTree;
  private readonly misses: RowMissScope;
  private readonly command = new LogCommandDecoder();

  constructor(tree: InodeTree, misses: RowMissScope) {
    this.misses = misses;
    this.tree = tree;
  }

  /**
   * Prefetches the rows of one command, without changing anything. Returns false if the command is likely to need more
   * rows.
   */
  read(data: Uint8Array): boolean {
    try {
      return this.readFootprint(data);
    } catch (error) {
      // `apply` will hit the same bug and report it.
      if (!isDefect(error)) throw error;
      return false;
    }
  }

  private readFootprint(data: Uint8Array): boolean {
    const { tree, command } = this;
    command.read(data);
    const {
      subject,
      destination,
      others = [],
      unlinks,
      scans,
    } = commandDefinitionOf(command.kind).footprint(command.message);
    const inode = this.readOperand(subject);
    const replaced = this.readOperand(destination?.path);
    if (inode !== undefined && replaced?.kind === InodeKind.DIRECTORY) tree.child(replaced, inode.name);
    this.misses.readEach(others, (other) => this.readOperand(other));
    const hasSubtree = inode?.kind === InodeKind.DIRECTORY && inode.childCount > 0;
    return (tree.snapshots.idle || subject === undefined) && !scans && !(hasSubtree && unlinks);
  }

  private readOperand(operand: InodePathOrId | undefined): Inode | undefined {
    if (operand === undefined) return undefined;
    const inode = typeof operand === 'number' ? this.tree.byId(operand) : this.readPath(operand);
    if (inode !== undefined) this.readInode(inode);
    return inode;
  }

  private readPath(path: string): Inode | undefined {
    const resolved = resolvePath(this.tree, INTERNAL_CALLER, path, PathResolutionMode.USE_LINK);
    if (isFailure(resolved)) return undefined;
    for (const directory of resolved.dirs) aclOf(this.tree, directory);
    return resolved.last;
  }

  private readInode(inode: Inode): void {
    const { tree } = this;
    aclOf(tree, inode);
    xattrsOf(tree, inode);
    if (inode.kind !== InodeKind.FILE) return;
    blockFromEnd(tree, inode, 1);
    let left = Math.min(inode.blockCount, FIRST_BLOCKS);
    if (left > 1)
      tree.store.range(
        tree.keys.from(TablePrefix.BLOCKS, inode.id),
        tree.keys.to(TablePrefix.BLOCKS, inode.id),
        () => --left > 0,
      );
  }
}
