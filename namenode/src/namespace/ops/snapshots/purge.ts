import { ByteReader } from '@rfs/base/bytes';
import { maxOf } from '@rfs/base/collections';
import type { BlockId } from '@rfs/base/ids';
import type { NamespaceBatchView } from '../../batch/batch-view.js';
import {
  adjustSnapshotEntryUsage,
  dropSnapshotBlock,
  isCountedInSnapshotQuota,
  transferSnapshotBlockQuota,
} from '../../batch/snapshot-usage.js';
import { InodeKind } from '../../inodes/inode.js';
import { idInRowKey, TablePrefix } from '../../rows/keys.js';
import { decodeInodeId } from '../../rows/records.js';
import { NO_SNAPSHOT_QUOTA_OWNER, SnapshotQuotaMark } from '../../snapshots/quota-owner.js';
import {
  blockIdInRow,
  deleteRowVersion,
  newestRowVersion,
  oldestRowVersion,
  putRowVersion,
  rowVersionBySnapshotKey,
  type SnapshotRowVersion,
} from '../../snapshots/row-versions.js';

/** The position of the row's own key in a key of the table that lists the row versions of a snapshot. */
const ROW_KEY_AT = 5;

/** For the limit of a purge, a large row counts as one additional row per this many bytes. */
export const PURGE_BUDGET_BYTES_PER_ROW = 1024;

/** Continues to remove rows that were preserved for deleted snapshots, at most about `limit` rows. */
export function purgeDeletedSnapshotRows(view: NamespaceBatchView, limit: number): void {
  const { snapshots, keys } = view.tree;
  let left = limit;
  while (left > 0 && snapshots.deleted.size > 0) {
    // Newest first: the row that names the quota owner of a deleted directory must outlive the entries of that
    // directory.
    const number = maxOf(snapshots.deleted.keys());
    const rows = keptFor(view, number, left);
    for (const key of rows) {
      const kept = oldestRowVersion(view.writer, key, number, number) as SnapshotRowVersion;
      left -= 1 + Math.floor((kept.value?.length ?? 0) / PURGE_BUDGET_BYTES_PER_ROW);
      release(view, key, kept, number);
      if (left <= 0) return;
    }
    left--;
    snapshots.forget(view.writer, keys, number);
    view.state.detachedCount--;
    view.changes++;
  }
}

function keptFor(view: NamespaceBatchView, number: number, limit: number): Uint8Array[] {
  const rows: Uint8Array[] = [];
  const from = Buffer.from(rowVersionBySnapshotKey(number));
  view.writer.range(from, rowVersionBySnapshotKey(number + 1), (key) => {
    rows.push(Uint8Array.from(key.subarray(ROW_KEY_AT)));
    return rows.length < limit;
  });
  return rows;
}

/**
 * Releases a row that was preserved for a deleted snapshot. The row passes to an older snapshot that needs it, or is
 * deleted.
 */
function release(view: NamespaceBatchView, key: Uint8Array, kept: SnapshotRowVersion, number: number): void {
  const { writer, tree } = view;
  view.changes++;
  const older = newestRowVersion(writer, key, number - 1);
  const successor = tree.snapshots.newestIn(kept.seen, number);
  deleteRowVersion(writer, key, number);
  if (successor > (older?.number ?? 0)) {
    // An older snapshot may need the row although quotas do not count the entry for it.
    const isLeft =
      kept.mark !== SnapshotQuotaMark.NONE &&
      !isCountedInSnapshotQuota(view, idInRowKey(key), inodeIn(kept), kept, number);
    if (isLeft) stopCounting(view, key, kept);
    putRowVersion(writer, key, { ...kept, number: successor, mark: isLeft ? SnapshotQuotaMark.NONE : kept.mark });
    return;
  }
  if (kept.mark !== SnapshotQuotaMark.NONE) dropEntry(view, key, kept, older);
  if (key[0] !== TablePrefix.BLOCKS || kept.value === undefined) return;
  const block = blockIdInRow(kept.value) as BlockId;
  const others = [older, oldestRowVersion(writer, key, number + 1)];
  if (others.some((other) => blockIdInRow(other?.value) === block)) return;
  if (dropSnapshotBlock(view, block)) view.blocks.free(block);
}

/**
 * Handles the deletion of the newest snapshot that had a removed entry. Quotas then count the next older snapshot's
 * version, if any.
 */
function dropEntry(
  view: NamespaceBatchView,
  key: Uint8Array,
  kept: SnapshotRowVersion,
  older: SnapshotRowVersion | undefined,
): void {
  const directory = idInRowKey(key);
  const inode = inodeIn(kept);
  const isSame = older?.value !== undefined && older.mark === SnapshotQuotaMark.NONE && inodeIn(older) === inode;
  if (!isSame || !isCountedInSnapshotQuota(view, directory, inode, older)) {
    stopCounting(view, key, kept);
    return;
  }
  adjustSnapshotEntryUsage(view, directory, kept, -1);
  const marked = { ...older, mark: kept.mark };
  putRowVersion(view.writer, key, marked);
  adjustSnapshotEntryUsage(view, directory, marked, 1);
}

/** Other snapshots may still have the blocks of a deleted file that had been moved to this location. */
function stopCounting(view: NamespaceBatchView, key: Uint8Array, kept: SnapshotRowVersion): void {
  adjustSnapshotEntryUsage(view, idInRowKey(key), kept, -1);
  const isFile = kept.mark === SnapshotQuotaMark.INODE && kept.value?.[0] === InodeKind.FILE;
  if (isFile && view.tree.snapshots.count > 0) transferSnapshotBlockQuota(view, inodeIn(kept), NO_SNAPSHOT_QUOTA_OWNER);
}

function inodeIn({ value }: SnapshotRowVersion): number {
  return decodeInodeId(new ByteReader(value as Uint8Array));
}
