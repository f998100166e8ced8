import { ByteWriter, encoded } from '@rfs/base/bytes';
import { DeletionRecord } from '../../../generated/command.js';
import type { BatchView } from '../../batch/batch-view.js';
import {
  Directory,
  type Inode,
  InodeFlag,
  InodeKind,
  pathOf,
  RETAINED_ROOT_ID,
  RETAINED_ROOT_NAME,
} from '../../inodes/inode.js';
import { NO_SPANS } from '../../inodes/snapshot-spans.js';
import { Table } from '../../rows/keys.js';
import { zoneOf } from '../../tree/encryption.js';
import { byParentKey, cursorOf, permissionsDigestOf, retainedName } from '../../tree/retained.js';
import { rootsBelow } from '../../tree/snapshottable.js';
import { removeInode } from './removal.js';

/** The user who deletes an entry, and whether another entry replaces it. */
export type Deletion = Pick<DeletionRecord, 'user' | 'isReplaced'>;

/**
 * Removes an inode from the tree. The inode is retained if rfs.delete.retention is set. May be called at most once per
 * command.
 */
export function deleteInode(view: BatchView, inode: Inode, deletion: Deletion): void {
  if (view.limits.deleteRetentionMs === 0) {
    removeInode(view, inode);
    return;
  }
  const { tree } = view;
  // These directories have no snapshots. Clearing the flag keeps an undelete from nesting snapshottable directories.
  for (const root of inode.kind === InodeKind.DIRECTORY ? rootsBelow(tree, inode) : []) {
    root.flags &= ~InodeFlag.SNAPSHOTTABLE;
    view.touch(root);
    tree.snapshots.disallow(view.writer, tree.keys, root.id);
  }
  const name = recordDeletion(view, inode, deletion);
  view.relocate(inode, retainedRootOf(view), name);
}

/**
 * Writes the rows that record an inode's deletion from its current path. Returns its name in the root of retained
 * inodes.
 */
export function recordDeletion(view: BatchView, inode: Inode, deletion: Deletion): string {
  const { tree, state, limits } = view;
  const parent = inode.parent as Directory;
  const record = {
    ...deletion,
    inodeId: inode.id,
    index: state.appliedIndex,
    parentId: parent.id,
    path: pathOf(inode),
    timeMs: state.timeMs,
    agedMs: state.agedMs,
    retentionMs: limits.deleteRetentionMs,
    zoneId: zoneOf(tree, parent)?.root.id,
    permissionsDigest: permissionsDigestOf(tree, parent),
  };
  view.setRow(tree.keys.ofInode(Table.DELETIONS, inode.id), encoded(DeletionRecord, record), NO_SPANS);
  const id = new ByteWriter(16);
  id.varint64(inode.id);
  view.setRow(byParentKey(tree, parent.id, cursorOf(record)), id.written(), NO_SPANS);
  return retainedName(record);
}

/** Deletes the deletion rows of an inode that is undeleted or purged. */
export function forgetDeletion(view: BatchView, record: DeletionRecord): void {
  view.setRow(view.tree.keys.ofInode(Table.DELETIONS, record.inodeId), undefined, NO_SPANS);
  view.setRow(byParentKey(view.tree, record.parentId, cursorOf(record)), undefined, NO_SPANS);
}

/** The root of retained inodes, created on first use. */
export function retainedRootOf(view: BatchView): Directory {
  const existing = view.tree.retainedRoot();
  if (existing !== undefined) return existing;
  const { owner, group } = view.tree.root() as Directory;
  const root = new Directory(RETAINED_ROOT_ID, null, RETAINED_ROOT_NAME, 0, owner, group, view.state.timeMs);
  view.makeRoot(root);
  return root;
}
