import { isDefect, isFailure } from '@rfs/base/failure';
import type { MissScope } from '@rfs/base/store';
import type { Operand } from '../commands/footprint.js';
import { type Inode, InodeKind } from '../inodes/inode.js';
import { commandOf } from '../ops/index.js';
import { NOBODY } from '../permissions/caller.js';
import { PathUse, resolvePath } from '../permissions/resolve.js';
import { Table } from '../rows/keys.js';
import { aclOf, xattrsOf } from '../tree/attributes.js';
import { blockFromEnd } from '../tree/last-blocks.js';
import type { Tree } from '../tree/tree.js';
import { CommandReader } from './entries.js';

/** The number of a file's blocks that a deletion removes immediately. */
const FIRST_BLOCKS = 256;

/**
 * Reads the rows that a command will probably need, so that a remote store has them in its cache when the command is
 * applied (the prefetch phase of TigerBeetle). Correctness does not depend on the prefetch being complete.
 */
export class Prefetcher {
  private readonly tree: Tree;
  private readonly misses: MissScope;
  private readonly command = new CommandReader();

  constructor(tree: Tree, misses: MissScope) {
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
    const { subject, destination, others = [], unlinks, scans } = commandOf(command.kind).footprint(command.message);
    const inode = this.readOperand(subject);
    const replaced = this.readOperand(destination?.path);
    if (inode !== undefined && replaced?.kind === InodeKind.DIRECTORY) tree.child(replaced, inode.name);
    this.misses.readEach(others, (other) => this.readOperand(other));
    const hasSubtree = inode?.kind === InodeKind.DIRECTORY && inode.childCount > 0;
    return (tree.snapshots.idle || subject === undefined) && !scans && !(hasSubtree && unlinks);
  }

  private readOperand(operand: Operand | undefined): Inode | undefined {
    if (operand === undefined) return undefined;
    const inode = typeof operand === 'number' ? this.tree.byId(operand) : this.readPath(operand);
    if (inode !== undefined) this.readInode(inode);
    return inode;
  }

  private readPath(path: string): Inode | undefined {
    const resolved = resolvePath(this.tree, NOBODY, path, PathUse.USE_LINK);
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
      tree.store.range(tree.keys.from(Table.BLOCKS, inode.id), tree.keys.to(Table.BLOCKS, inode.id), () => --left > 0);
  }
}
