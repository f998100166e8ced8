import type { SubtreeCheck } from '../../generated/command.js';
import type { Directory, Inode } from '../inodes/inode.js';
import { InodeKind } from '../inodes/inode.js';
import type { InodeTree } from '../tree/tree.js';

/**
 * The permissions in trees with more entries than this are not checked while a command is applied. The leader checks
 * them in time slices before it proposes the command, and records in the command what it has checked.
 */
export const MAX_INLINE_PERMISSION_CHECK_ENTRIES = 4096;

/** True when the leader must scan `inode` before its removal. */
export function needsDeletePermissionScan(inode: Inode, superuser: boolean): boolean {
  return (
    !superuser && inode.kind === InodeKind.DIRECTORY && countDescendants(inode) > MAX_INLINE_PERMISSION_CHECK_ENTRIES
  );
}

/**
 * True when `inode` is the directory that was checked, and nothing that the check depends on has changed since it
 * began. HDFS checks and deletes under one lock. Here other log entries are applied in between, and may rename another
 * tree to the path or into the directory.
 */
export function isSubtreePermissionCheckCurrent(
  tree: InodeTree,
  { inodeId, appliedIndex }: SubtreeCheck,
  inode: Inode | undefined,
): boolean {
  if ((tree.authorizer?.sinceIndex ?? 0) > appliedIndex) return false;
  return inode?.kind === InodeKind.DIRECTORY && inode.id === inodeId && inode.accessChangedIndex <= appliedIndex;
}

/** The number of files and directories below a directory, at any depth. */
export function countDescendants(directory: Directory): number {
  return directory.fileCount + directory.directoryCount;
}
