import { ByteReader } from '@rfs/base/bytes';
import { maxOf } from '@rfs/base/collections';
import type { BlockId } from '@rfs/base/ids';
import type { BatchView } from '../../batch/batch-view.js';
import { countEntry, dropSnapshotBlock, isCounted, moveSnapshotBlocks } from '../../batch/snapshot-usage.js';
import { InodeKind } from '../../inodes/inode.js';
import { idInKey, Table } from '../../rows/keys.js';
import { decodeInodeId } from '../../rows/records.js';
import { NO_QUOTA_OWNER, QuotaMark } from '../../snapshots/quota-owner.js';
import {
  blockIdIn,
  bySnapshotKey,
  deleteVersion,
  newestRowVersion,
  oldestVersion,
  putVersion,
  type RowVersion,
} from '../../snapshots/row-versions.js';

/** The position of the row's own key in a key of the table that lists the row versions of a snapshot. */
const ROW_KEY_AT = 5;

/** For the limit of a purge, a large row counts as one additional row per this many bytes. */
export const BYTES_PER_ROW = 1024;

/** Continues to remove rows that were preserved for deleted snapshots, at most about `limit` rows. */
export function purgeSnapshots(view: BatchView, limit: number): void {
  const { snapshots, keys } = view.tree;
  let left = limit;
  while (left > 0 && snapshots.deleted.size > 0) {
    // Newest first: the row that names the quota owner of a deleted directory must outlive the entries of that
    // directory.
    const number = maxOf(snapshots.deleted);
    const rows = keptFor(view, number, left);
    for (const key of rows) {
      const kept = oldestVersion(view.writer, key, number, number) as RowVersion;
      left -= 1 + Math.floor((kept.value?.length ?? 0) / BYTES_PER_ROW);
      release(view, key, kept, number);
      if (left <= 0) return;
    }
    left--;
    snapshots.forget(view.writer, keys, number);
    view.state.detachedCount--;
    view.changes++;
  }
}

function keptFor(view: BatchView, number: number, limit: number): Uint8Array[] {
  const rows: Uint8Array[] = [];
  const from = Buffer.from(bySnapshotKey(number));
  view.writer.range(from, bySnapshotKey(number + 1), (key) => {
    rows.push(Uint8Array.from(key.subarray(ROW_KEY_AT)));
    return rows.length < limit;
  });
  return rows;
}

/**
 * Releases a row that was preserved for a deleted snapshot. The row passes to an older snapshot that needs it, or is
 * deleted.
 */
function release(view: BatchView, key: Uint8Array, kept: RowVersion, number: number): void {
  const { writer, tree } = view;
  view.changes++;
  const older = newestRowVersion(writer, key, number - 1);
  const successor = tree.snapshots.newestIn(kept.seen, number);
  deleteVersion(writer, key, number);
  if (successor > (older?.number ?? 0)) {
    // An older snapshot may need the row although quotas do not count the entry for it.
    const isLeft = kept.mark !== QuotaMark.NONE && !isCounted(view, idInKey(key), inodeIn(kept), kept, number);
    if (isLeft) stopCounting(view, key, kept);
    putVersion(writer, key, { ...kept, number: successor, mark: isLeft ? QuotaMark.NONE : kept.mark });
    return;
  }
  if (kept.mark !== QuotaMark.NONE) dropEntry(view, key, kept, older);
  if (key[0] !== Table.BLOCKS || kept.value === undefined) return;
  const block = blockIdIn(kept.value) as BlockId;
  const others = [older, oldestVersion(writer, key, number + 1)];
  if (others.some((other) => blockIdIn(other?.value) === block)) return;
  if (dropSnapshotBlock(view, block)) view.freeBlock(block);
}

/**
 * Handles the deletion of the newest snapshot that had a removed entry. Quotas then count the next older snapshot's
 * version, if any.
 */
function dropEntry(view: BatchView, key: Uint8Array, kept: RowVersion, older: RowVersion | undefined): void {
  const directory = idInKey(key);
  const inode = inodeIn(kept);
  const isSame = older?.value !== undefined && older.mark === QuotaMark.NONE && inodeIn(older) === inode;
  if (!isSame || !isCounted(view, directory, inode, older)) {
    stopCounting(view, key, kept);
    return;
  }
  countEntry(view, directory, kept, -1);
  const marked = { ...older, mark: kept.mark };
  putVersion(view.writer, key, marked);
  countEntry(view, directory, marked, 1);
}

/** Other snapshots may still have the blocks of a deleted file that had been moved to this location. */
function stopCounting(view: BatchView, key: Uint8Array, kept: RowVersion): void {
  countEntry(view, idInKey(key), kept, -1);
  const isFile = kept.mark === QuotaMark.INODE && kept.value?.[0] === InodeKind.FILE;
  if (isFile && view.tree.snapshots.count > 0) moveSnapshotBlocks(view, inodeIn(kept), NO_QUOTA_OWNER);
}

function inodeIn({ value }: RowVersion): number {
  return decodeInodeId(new ByteReader(value as Uint8Array));
}
