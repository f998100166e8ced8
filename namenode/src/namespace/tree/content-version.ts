import { failure } from '@rfs/protocol/exceptions';
import { type Inode, InodeKind } from '../inodes/inode.js';
import type { Refusal } from '../refusal.js';
import { blockFromEnd } from './last-blocks.js';
import type { ResolvedPath } from './resolved-path.js';
import type { Tree } from './tree.js';

/**
 * A text that is different for other content. A file changes only at its end, and each such change gives it another
 * length, last block or generation stamp. The modification time would not do, because users can set it.
 */
export function contentVersion(tree: Tree, inode: Inode): string {
  const last = inode.kind === InodeKind.FILE ? blockFromEnd(tree, inode, 1) : undefined;
  if (inode.kind !== InodeKind.FILE || last === undefined) return `${inode.id}`;
  return `${inode.id}.${inode.lengthBytes}.${last.id}.${last.stamp}`;
}

/** Refuses a conditional command unless the path exists with the expected content version. */
export function checkVersion(tree: Tree, path: ResolvedPath, expected: string | undefined): Refusal | undefined {
  if (expected === undefined || (path.last !== undefined && contentVersion(tree, path.last) === expected))
    return undefined;
  return failure('InvalidPathHandleException', `${path.text} does not have the expected version`);
}
