import { ByteWriter, encodeToBytes } from '@rfs/base/bytes';
import { DeletionRecord } from '../../../generated/command.js';
import type { NamespaceBatchView } from '../../batch/batch-view.js';
import {
  Directory,
  type Inode,
  InodeFlag,
  InodeKind,
  pathOf,
  RETAINED_DELETIONS_ROOT_ID,
  RETAINED_DELETIONS_ROOT_NAME,
} from '../../inodes/inode.js';
import { NO_SNAPSHOT_SPANS } from '../../inodes/snapshot-spans.js';
import { TablePrefix } from '../../rows/keys.js';
import { zoneOf } from '../../tree/encryption.js';
import {
  deletionListCursorOf,
  deletionsByParentKey,
  permissionsDigestOf,
  retainedDeletionName,
} from '../../tree/retained-deletions.js';
import { snapshottableDirectoriesBelow } from '../../tree/snapshottable.js';
import { removeInode } from './removal.js';

/** The user who deletes an entry, and whether another entry replaces it. */
export type DeletionContext = Pick<DeletionRecord, 'user' | 'isReplaced'>;

/**
 * Removes an inode from the tree. The inode is retained if rfs.delete.retention is set. May be called at most once per
 * command.
 */
export function deleteInode(view: NamespaceBatchView, inode: Inode, deletion: DeletionContext): void {
  if (view.limits.deleteRetentionMs === 0) {
    removeInode(view, inode);
    return;
  }
  const { tree } = view;
  // These directories have no snapshots. Clearing the flag keeps an undelete from nesting snapshottable directories.
  for (const root of inode.kind === InodeKind.DIRECTORY ? snapshottableDirectoriesBelow(tree, inode) : []) {
    root.flags &= ~InodeFlag.SNAPSHOTTABLE;
    view.touch(root);
    tree.snapshots.disallow(view.writer, tree.keys, root.id);
  }
  const name = recordDeletion(view, inode, deletion);
  view.relocate(inode, ensureRetainedDeletionsRoot(view), name);
}

/**
 * Writes the rows that record an inode's deletion from its current path. Returns its name in the root of retained
 * inodes.
 */
export function recordDeletion(view: NamespaceBatchView, inode: Inode, deletion: DeletionContext): string {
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
  view.setRow(
    tree.keys.ofInode(TablePrefix.DELETIONS, inode.id),
    encodeToBytes(DeletionRecord, record),
    NO_SNAPSHOT_SPANS,
  );
  const id = new ByteWriter(16);
  id.varint64(inode.id);
  view.setRow(deletionsByParentKey(tree, parent.id, deletionListCursorOf(record)), id.written(), NO_SNAPSHOT_SPANS);
  return retainedDeletionName(record);
}

/** Deletes the deletion rows of an inode that is undeleted or purged. */
export function removeDeletionRecord(view: NamespaceBatchView, record: DeletionRecord): void {
  view.setRow(view.tree.keys.ofInode(TablePrefix.DELETIONS, record.inodeId), undefined, NO_SNAPSHOT_SPANS);
  view.setRow(
    deletionsByParentKey(view.tree, record.parentId, deletionListCursorOf(record)),
    undefined,
    NO_SNAPSHOT_SPANS,
  );
}

/** The root of retained inodes, created on first use. */
export function ensureRetainedDeletionsRoot(view: NamespaceBatchView): Directory {
  const existing = view.tree.retainedRoot();
  if (existing !== undefined) return existing;
  const { owner, group } = view.tree.root() as Directory;
  const root = new Directory(
    RETAINED_DELETIONS_ROOT_ID,
    null,
    RETAINED_DELETIONS_ROOT_NAME,
    0,
    owner,
    group,
    view.state.timeMs,
  );
  view.makeRoot(root);
  return root;
}
