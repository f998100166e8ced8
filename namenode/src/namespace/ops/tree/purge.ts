import type { InodeId } from '@rfs/base/ids';
import { CommandKind, PurgeCommand } from '../../../generated/command.js';
import { aclAndXAttrBytesOf, deleteAttributeRows } from '../../batch/attribute-rows.js';
import type { NamespaceBatchView } from '../../batch/batch-view.js';
import type { NamespaceOpContext } from '../../batch/context.js';
import {
  adjustSnapshotDirectoryUsage,
  adjustSnapshotInodeUsage,
  mayHaveSnapshotUsage,
} from '../../batch/snapshot-usage.js';
import { defineCommand } from '../../commands/command.js';
import { SCANNING_COMMAND_FOOTPRINT } from '../../commands/footprint.js';
import { skipFieldRangeChecks } from '../../commands/range-checks.js';
import { REPLY_NOT_CACHED } from '../../commands/reply-codecs.js';
import { type Directory, type Inode, InodeKind } from '../../inodes/inode.js';
import { intersectSnapshotSpans, NO_SNAPSHOT_SPANS } from '../../inodes/snapshot-spans.js';
import { entryNameInRowKey, idInRowKey, TablePrefix, tableKeyBounds } from '../../rows/keys.js';
import { type DetachedInodeRow, decodeDetachedInode } from '../../rows/records.js';
import {
  findSnapshotQuotaOwner,
  NO_SNAPSHOT_QUOTA_OWNER,
  SnapshotQuotaMark,
  type SnapshotQuotaOwner,
} from '../../snapshots/quota-owner.js';
import { evictForeignRows } from '../federation/foreign-rows.js';
import { PURGE_BUDGET_BYTES_PER_ROW, purgeDeletedSnapshotRows } from '../snapshots/purge.js';
import { removeBlock, removeFileRows } from './removal.js';

/** A directory that was detached. Only the entries below it are purged. */
interface Detached extends DetachedInodeRow {
  readonly id: InodeId;
}

export const purgeDeletedRowsCommands = {
  [CommandKind.PURGE]: defineCommand({
    codec: PurgeCommand,
    ranges: skipFieldRangeChecks,
    footprint: () => SCANNING_COMMAND_FOOTPRINT,
    reply: REPLY_NOT_CACHED,
    apply: purgeDeletedRows,
  }),
};

/**
 * Removes rows of deleted files and directories, at most about `limit` of them. The purge works entry by entry, and
 * child directories become detached directories themselves. Returns the number of detached inodes that are left. Which
 * rows are removed depends only on the store. Nothing is removed in safe mode.
 */
export function purgeDeletedRows({ view }: NamespaceOpContext, command: PurgeCommand): number {
  if (view.state.safeMode) return view.state.detachedCount;
  let left = evictForeignRows(view, Math.max(1, command.limit));
  if (!view.tree.snapshots.idle) view.flushDirectories();
  while (left > 0) {
    const next = firstDetached(view);
    if (next === undefined) break;
    left -= next.kind === InodeKind.FILE ? purgeBlocks(view, next, left) : purgeEntries(view, next, left);
  }
  if (left > 0) purgeDeletedSnapshotRows(view, left);
  return view.state.detachedCount;
}

/** The number of rows that a deletion removes immediately if there are snapshots. */
const AT_ONCE = 500;

/**
 * Purges the deleted inode `top` immediately if there are snapshots. Quotas count the data that snapshots retain only
 * when the purge reaches it, so this keeps quotas exact after most deletions. Earlier deletions are left to the purge
 * commands.
 */
export function purgeNowIfSnapshotsExist({ view }: NamespaceOpContext, top: InodeId): void {
  const { state, tree } = view;
  if (state.detachedCount === 0 || tree.snapshots.idle) return;
  view.flushDirectories();
  const waiting = [top];
  let left = AT_ONCE;
  for (let id = waiting.pop(); id !== undefined && left > 0; id = waiting.pop()) {
    const value = view.writer.get(tree.keys.ofInode(TablePrefix.DETACHED, id));
    if (value === undefined) continue;
    const next = { ...decodeDetachedInode(value), id };
    left -= next.kind === InodeKind.FILE ? purgeBlocks(view, next, left) : purgeEntries(view, next, left, waiting);
  }
}

function firstDetached(view: NamespaceBatchView): Detached | undefined {
  let found: Detached | undefined;
  view.writer.range(...tableKeyBounds(TablePrefix.DETACHED), (key, value) => {
    found = { ...decodeDetachedInode(value), id: idInRowKey(key) as InodeId };
    return false;
  });
  return found;
}

/** Removes the blocks of a deleted file, starting with the last one. Returns the cost. */
function purgeBlocks(view: NamespaceBatchView, { id, seen, redundancy }: Detached, limit: number): number {
  const indexes: number[] = [];
  const { keys } = view.tree;
  view.writer.range(
    keys.from(TablePrefix.BLOCKS, id),
    keys.to(TablePrefix.BLOCKS, id),
    (key) => {
      indexes.push(new DataView(key.buffer, key.byteOffset).getUint32(9));
      return indexes.length < limit;
    },
    true,
  );
  const quotaOwner =
    seen.length === 0 ? NO_SNAPSHOT_QUOTA_OWNER : findSnapshotQuotaOwner(view.writer, keys, id).quotaOwner;
  for (const index of indexes) removeBlock(view, id, index, seen, redundancy, quotaOwner);
  if (indexes.length < limit) {
    view.deleteDetached(id);
    view.deleteInodeIndex(id, seen);
  }
  return indexes.length + 1;
}

/** Removes entries of a deleted directory. Adds the directories among them to `found`. Returns the cost. */
function purgeEntries(view: NamespaceBatchView, { id, seen }: Detached, limit: number, found: InodeId[] = []): number {
  const { tree, writer } = view;
  const names: string[] = [];
  const rows: Buffer[] = [];
  writer.range(tree.keys.from(TablePrefix.ENTRIES, id), tree.keys.to(TablePrefix.ENTRIES, id), (key, value) => {
    names.push(entryNameInRowKey(key));
    rows.push(Buffer.from(value));
    return names.length < limit;
  });
  let cost = 1;
  const { quotaOwner, counted } = findSnapshotQuotaOwner(writer, tree.keys, id);
  for (let i = 0; i < names.length; i++) {
    const name = names[i] as string;
    // No path resolves to the entry any more, so only the inode's own fields matter, and not its parent.
    const inode = tree.decodeDetached(name, rows[i] as Buffer);
    view.changes++;
    const { here, anywhere } = view.copyOnWrite.visibilityBelow(inode, seen);
    const countedHere =
      quotaOwner === NO_SNAPSHOT_QUOTA_OWNER ? NO_SNAPSHOT_SPANS : intersectSnapshotSpans(here, counted);
    const isCounted = tree.snapshots.newestIn(countedHere) > 0;
    const key = tree.keys.entry(id, name);
    view.copyOnWrite.preserve(writer, key, here, false, isCounted ? SnapshotQuotaMark.INODE : SnapshotQuotaMark.NONE);
    writer.delete(key);
    const below = isCounted ? quotaOwnerBelow(quotaOwner, inode) : NO_SNAPSHOT_QUOTA_OWNER;
    if (isCounted) adjustSnapshotInodeUsage(view, quotaOwner, 1);
    else if (inode.kind === InodeKind.DIRECTORY) adjustSnapshotDirectoryUsage(view, quotaOwner, inode, -1);
    // Snapshots may need a copy of the attributes.
    cost += 1 + Math.floor(aclAndXAttrBytesOf(view, inode) / PURGE_BUDGET_BYTES_PER_ROW);
    deleteAttributeRows(view, inode, anywhere);
    if (inode.kind === InodeKind.DIRECTORY) {
      if (mayHaveSnapshotUsage(inode))
        view.copyOnWrite.recordQuotaOwner(writer, inode.id, below, anywhere, countedHere);
      if (inode.childCount > 0) {
        found.push(inode.id);
        view.putDetached(inode.id, inode.kind, anywhere);
      } else view.deleteInodeIndex((inode as Directory).id, anywhere, inode.flags);
    } else if (inode.kind === InodeKind.FILE) {
      cost += Math.min(inode.blockCount, 256);
      removeFileRows(view, inode, anywhere, below);
    } else view.deleteInodeIndex(inode.id, anywhere, inode.flags);
    if (cost >= limit) return cost;
  }
  if (names.length < limit) {
    view.deleteDetached(id);
    view.deleteInodeIndex(id, seen);
  }
  return cost;
}

/** The quota owner for an entry of a deleted directory. The entry may have its own storage policy. */
function quotaOwnerBelow({ directory, policy }: SnapshotQuotaOwner, inode: Inode): SnapshotQuotaOwner {
  const blockBytes = inode.kind === InodeKind.FILE ? inode.blockCapacityBytes : 0;
  return { directory, policy: (inode.kind !== InodeKind.SYMLINK && inode.storagePolicy) || policy, blockBytes };
}
