import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import type { NamespaceBatchView } from '../../batch/batch-view.js';
import type { File } from '../../inodes/inode.js';
import type { SnapshotSpan } from '../../inodes/snapshot-spans.js';
import { type BlockRow, type OpenFileRow, StoredBlockState } from '../../rows/records.js';
import { blockIdInRow, oldestRowVersion } from '../../snapshots/row-versions.js';
import type { FileBlockEditor } from './file-edit.js';

/** Means that there is no copy: the block is truncated in place. */
export const NO_TRUNCATE_COPY = 0 as BlockId;

/**
 * Returns true when a snapshot has the last block of the file. Then a truncate must not change it: datanodes copy the
 * remaining bytes to a new block, and then the file gets the new block instead (FSDirTruncateOp.shouldCopyOnTruncate).
 */
export function isLastBlockInSnapshot({ tree, copyOnWrite }: NamespaceBatchView, file: File, block: BlockRow): boolean {
  const { snapshots, store, keys } = tree;
  if (snapshots.idle) return false;
  const newest = snapshots.newestIn(copyOnWrite.visibilityOf(file).anywhere);
  if (newest === 0) return false;
  const shown = oldestRowVersion(store, keys.block(file.id, file.blockCount - 1), newest);
  return shown === undefined || blockIdInRow(shown.value) === block.id;
}

/**
 * Allocates the target block of a copy-on-truncate. Its stamp is also the stamp of the recovery that copies the bytes.
 */
export function allocateTruncateCopy(view: NamespaceBatchView, file: File): BlockRow {
  const copy = view.blocks.reserve();
  view.events.blockAllocated(copy.id, copy.stamp, file.id, file.replication, []);
  return copy;
}

/** Allocates another new block when the recovery is started again. Copies from the first attempt are deleted. */
export function reallocateTruncateCopy(
  view: NamespaceBatchView,
  file: File,
  { copyId }: OpenFileRow,
): BlockRow | undefined {
  if (copyId === 0) return undefined;
  view.events.blockRemoved(copyId as BlockId);
  return allocateTruncateCopy(view, file);
}

/** Replaces `whole`, the last block of the file, by its copy. `whole` is deleted if no snapshot has it any more. */
export function commitTruncateCopy(
  view: NamespaceBatchView,
  file: File,
  edit: FileBlockEditor,
  whole: BlockRow,
  copyId: number,
  stamp: GenerationStamp,
  lengthBytes: number,
): BlockRow {
  const unchanged = { ...whole, state: StoredBlockState.COMPLETE };
  view.events.blockCompleted(whole.id, whole.stamp, whole.lengthBytes);
  edit.replace(file.blockCount - 1, whole, unchanged);
  edit.removeLast(unchanged);
  const copy = { id: copyId as BlockId, stamp, lengthBytes, state: StoredBlockState.UNDER_CONSTRUCTION };
  view.state.blockCount++;
  edit.append(copy);
  view.events.replicationChanged(copy.id, file.replication);
  return copy;
}

/** Abandons the copy-on-truncate of a file that is being deleted. The snapshots in `seen` keep the original block. */
export function abandonTruncateCopy(view: NamespaceBatchView, file: File, seen: readonly SnapshotSpan[]): void {
  const last = file.blockCount - 1;
  const whole = last < 0 ? undefined : view.blocks.get(file.id, last);
  // PERF: the row of the open file is only read for a block that may have a copy.
  if (whole?.state !== StoredBlockState.UNDER_RECOVERY) return;
  const copyId = view.openFiles.get(file.id)?.copyId ?? 0;
  if (copyId === 0) return;
  view.events.blockRemoved(copyId as BlockId);
  view.events.blockCompleted(whole.id, whole.stamp, whole.lengthBytes);
  view.blocks.put(file, last, { ...whole, state: StoredBlockState.COMPLETE }, seen);
}
