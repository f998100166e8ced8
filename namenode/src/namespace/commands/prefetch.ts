import { isDefect, isFailure } from '@rfs/base/failure';
import { readEach } from '@rfs/base/store';
import { CommandKind } from '../../generated/command.js';
import { type Inode, InodeKind } from '../inodes/inode.js';
import { NOBODY } from '../permissions/permissions.js';
import { PathUse, resolvePath } from '../permissions/resolve.js';
import { Table } from '../rows/keys.js';
import { aclOf, xattrsOf } from '../tree/attributes.js';
import { blockFromEnd } from '../tree/last-blocks.js';
import type { Tree } from '../tree/tree.js';
import { CommandReader } from './commands.js';

/** The fields by which commands name inodes. */
interface Operands {
  readonly path?: string;
  readonly source?: string;
  readonly sources?: readonly string[];
  readonly destination?: string;
  readonly fileId?: number;
  readonly inodeId?: number;
  readonly inodeIds?: readonly number[];
}

/** These read rows that their operands do not lead to. */
const SCANNING: ReadonlySet<CommandKind> = new Set([
  CommandKind.PURGE,
  CommandKind.CONCAT,
  CommandKind.SWAP_BLOCKS,
  CommandKind.REENCRYPT_FILES,
]);
/** These look into the directory that they name. */
const REMOVING: ReadonlySet<CommandKind> = new Set([CommandKind.DELETE, CommandKind.RENAME, CommandKind.RENAME2]);
/** A deletion removes so many blocks of a file at once. */
const FIRST_BLOCKS = 256;

/**
 * Reads the rows that a command will probably need, so that a remote store has them in its cache when the command is
 * applied (the prefetch phase of TigerBeetle). Nothing depends on its being complete.
 */
export class Prefetcher {
  private readonly tree: Tree;
  private readonly command = new CommandReader();

  constructor(tree: Tree) {
    this.tree = tree;
  }

  /** Changes nothing. Returns false for a command that may well need further rows. */
  read(data: Uint8Array): boolean {
    try {
      return this.readOperands(data);
    } catch (error) {
      // `apply` meets the same bug, and reports it.
      if (!isDefect(error)) throw error;
      return false;
    }
  }

  private readOperands(data: Uint8Array): boolean {
    const { tree, command } = this;
    command.read(data);
    const { kind } = command;
    const { path, source, sources = [], destination, fileId, inodeId, inodeIds = [] } = command.message as Operands;
    const id = fileId || inodeId;
    const inode = id ? tree.byId(id) : this.readPath(path ?? source);
    this.readInode(inode);
    const replaced = this.readPath(destination);
    this.readInode(replaced);
    if (inode !== undefined && replaced?.kind === InodeKind.DIRECTORY) tree.child(replaced, inode.name);
    readEach(inodeIds, (other) => tree.byId(other));
    readEach(sources, (other) => this.readInode(this.readPath(other)));
    const hasSubtree = inode?.kind === InodeKind.DIRECTORY && inode.childCount > 0;
    return tree.snapshots.idle && !SCANNING.has(kind) && !(hasSubtree && REMOVING.has(kind));
  }

  private readPath(path: string | undefined): Inode | undefined {
    const resolved = path === undefined ? undefined : resolvePath(this.tree, NOBODY, path, PathUse.USE_LINK);
    if (resolved === undefined || isFailure(resolved)) return undefined;
    for (const directory of resolved.dirs) aclOf(this.tree, directory);
    return resolved.last;
  }

  private readInode(inode: Inode | undefined): void {
    if (inode === undefined) return;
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
