import { assert } from '@rfs/base/assert';
import type { NamespaceBatchView } from '../batch/batch-view.js';
import { adjustSnapshotBlockUsage, dropSnapshotBlock } from '../batch/snapshot-usage.js';
import { type File, InodeFlag } from '../inodes/inode.js';
import { FileQuotaUsage } from '../inodes/usage.js';
import { concatFileBlocks } from '../ops/files/concat.js';
import { FileBlockEditor } from '../ops/files/file-edit.js';
import { type BlockRow, type OpenFileRow, StoredBlockState } from '../rows/records.js';
import {
  findSnapshotOnlyBlock,
  putSnapshotOnlyBlock,
  snapshotQuotaOwnerOfBlock,
} from '../snapshots/snapshot-blocks.js';
import { blockFromEnd } from '../tree/last-blocks.js';
import type { ImportedLeaseHolder } from './inode-state.js';

/** A writer's change to a file. Undefined fields stay unchanged. */
export interface ImportedFileChange {
  /** All blocks from the position `from` on. */
  readonly blocks?: readonly BlockRow[] | undefined;
  readonly from?: number;
  /** Null closes the file. */
  readonly writer?: ImportedLeaseHolder | null;
  readonly mtimeMs?: number;
  readonly atimeMs?: number | undefined;
}

/** The open-file row for a writer. The user and the datanodes are unknown. */
export function toOpenFileRow(writer: ImportedLeaseHolder): OpenFileRow {
  return { ...writer, user: '', expected: [], recoveryStamp: 0, truncateBytes: -1, excessBytes: 0, copyId: 0 };
}

/** Changes a file as its writer would. Snapshots that were taken while the file was open see the change. */
export function applyImportedFileChange(view: NamespaceBatchView, file: File, change: ImportedFileChange): void {
  const { blocks, from = 0, writer } = change;
  const edit = new FileBlockEditor(view, file);
  if (blocks !== undefined) setBlocks(view, file, edit, from, blocks);
  file.mtimeMs = change.mtimeMs ?? file.mtimeMs;
  file.atimeMs = change.atimeMs ?? file.atimeMs;
  if (writer === null && file.underConstruction) {
    file.flags &= ~InodeFlag.UNDER_CONSTRUCTION;
    view.openFiles.delete(file.id);
  }
  const open = writer ? view.openFiles.get(file.id) : undefined;
  if (writer) file.flags |= InodeFlag.UNDER_CONSTRUCTION;
  edit.finish();
  if (writer) view.openFiles.put(file.id, { ...(open ?? toOpenFileRow(writer)), ...writer });
}

function setBlocks(
  view: NamespaceBatchView,
  file: File,
  edit: FileBlockEditor,
  from: number,
  blocks: readonly BlockRow[],
): void {
  assert(from >= 0 && from <= file.blockCount, 'the blocks of a file have a gap');
  let kept = 0;
  for (const block of blocks) {
    const before = from + kept < file.blockCount ? (view.blocks.get(file.id, from + kept) as BlockRow) : undefined;
    if (before?.id !== block.id) break;
    const isSame = before.stamp === block.stamp && before.lengthBytes === block.lengthBytes;
    if (!isSame || before.state !== block.state) edit.replace(from + kept, before, block);
    kept++;
  }
  cutTo(view, file, edit, from + kept);
  for (const block of blocks.slice(kept)) {
    if (view.tree.snapshots.idle || !dropSnapshotBlock(view, block.id)) view.state.blockCount++;
    edit.append(block);
  }
}

/**
 * Removes blocks from the end of a file. A block under copy-on-truncate is restored to its original state for the
 * snapshots.
 */
function cutTo(view: NamespaceBatchView, file: File, edit: FileBlockEditor, blockCount: number): void {
  while (file.blockCount > blockCount) {
    const last = blockFromEnd(view.tree, file, 1) as BlockRow;
    const isCopied = last.state === StoredBlockState.UNDER_RECOVERY && (view.openFiles.get(file.id)?.copyId ?? 0) !== 0;
    const whole = isCopied ? { ...last, state: StoredBlockState.COMPLETE } : last;
    if (isCopied) edit.replace(file.blockCount - 1, last, whole);
    edit.removeLast(whole);
  }
}

/** A truncate that is in progress in the source filesystem. */
export interface ImportedTruncation {
  readonly lengthBytes: number;
  readonly mtimeMs: number;
  readonly writer: ImportedLeaseHolder;
  /**
   * The last block after recovery, if the new end of the file is inside that block. A different id means
   * copy-on-truncate.
   */
  readonly recovered: Pick<BlockRow, 'id' | 'stamp'> | undefined;
}

/** Removes the blocks after the new end of the file, and leaves the block that contains the end under recovery. */
export function applyImportedTruncation(view: NamespaceBatchView, file: File, truncation: ImportedTruncation): void {
  const { lengthBytes, recovered } = truncation;
  const edit = new FileBlockEditor(view, file);
  let last = blockFromEnd(view.tree, file, 1);
  for (; last !== undefined && file.lengthBytes - last.lengthBytes >= lengthBytes;) {
    edit.removeLast(last);
    last = blockFromEnd(view.tree, file, 1);
  }
  file.mtimeMs = truncation.mtimeMs;
  const excess = file.lengthBytes - lengthBytes;
  if (last === undefined || excess <= 0) {
    edit.finish();
    return;
  }
  assert(recovered !== undefined, 'a truncate inside a block names no block');
  const truncateBytes = last.lengthBytes - excess;
  const copyId = recovered.id === last.id ? 0 : recovered.id;
  const excessBytes = copyId === 0 ? excess : 0;
  const cut = { ...last, lengthBytes: last.lengthBytes - excessBytes, state: StoredBlockState.UNDER_RECOVERY };
  edit.replace(file.blockCount - 1, last, cut);
  file.flags |= InodeFlag.UNDER_CONSTRUCTION;
  const recovery = { recoveryStamp: recovered.stamp, truncateBytes, excessBytes, copyId };
  view.openFiles.put(file.id, { ...toOpenFileRow(truncation.writer), ...recovery });
  edit.finish();
}

/** Adds the blocks of the sources to the target, and removes the sources. */
export function applyImportedConcat(view: NamespaceBatchView, target: File, sources: readonly File[]): void {
  const before = new FileQuotaUsage(target);
  for (const source of sources) concatFileBlocks(view, target, source);
  target.mtimeMs = view.state.timeMs;
  view.saveFileUsage(target, before);
}

/**
 * Records the actual replica length of a block that only snapshots reference. All snapshots may show a shorter length,
 * and replicas whose length differs from the recorded one would count as corrupt.
 */
export function setSnapshotBlockLength(view: NamespaceBatchView, { id, lengthBytes }: BlockRow): void {
  const { writer, tree } = view;
  const known = findSnapshotOnlyBlock(writer, tree.keys, id);
  if (known === undefined || known.lengthBytes === lengthBytes) return;
  const block = { ...known, lengthBytes, quotaOwner: snapshotQuotaOwnerOfBlock(writer, tree.keys, id) };
  dropSnapshotBlock(view, id);
  putSnapshotOnlyBlock(writer, tree.keys, block);
  adjustSnapshotBlockUsage(view, block.quotaOwner, block, block.redundancy, 1);
}
