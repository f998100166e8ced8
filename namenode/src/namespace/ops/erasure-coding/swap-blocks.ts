import { isFailure } from '@rfs/base/failure';
import { contentVersionOf } from '@rfs/protocol/attributes';
import { failure } from '@rfs/protocol/exceptions';
import { CommandKind, type LoggedBlock, SwapBlocksCommand } from '../../../generated/command.js';
import { putXAttrs } from '../../batch/attribute-rows.js';
import type { NamespaceBatchView } from '../../batch/batch-view.js';
import { checkSafeMode, type NamespaceOpContext } from '../../batch/context.js';
import { defineCommand } from '../../commands/command.js';
import { inodeCommandFootprint } from '../../commands/footprint.js';
import { checkBlockFieldRanges, checkInodeIdRange } from '../../commands/range-checks.js';
import { SUCCESS_REPLY_CODEC } from '../../commands/reply-codecs.js';
import { type File, InodeKind, pathOf } from '../../inodes/inode.js';
import { ecPolicyOf } from '../../inodes/redundancy.js';
import { NO_SNAPSHOT_SPANS } from '../../inodes/snapshot-spans.js';
import { FileQuotaUsage, spaceConsumedOf } from '../../inodes/usage.js';
import { checkQuota } from '../../quotas/quota.js';
import { growthByStorageType } from '../../quotas/storage-type-spaces.js';
import type { Refusal } from '../../refusal.js';
import type { BlockRow } from '../../rows/records.js';
import { contentVersion } from '../../tree/content-version.js';
import { xattrsWithEcConversionMark } from '../../tree/ec-conversions.js';
import { blockFromEnd } from '../../tree/last-blocks.js';
import type { InodeTree } from '../../tree/tree.js';
import { isSameBlock } from '../files/file-edit.js';
import { checkNotInSnapshot } from '../files/snapshot-check.js';

/** The mode of a conversion's temporary copy once it holds the file's former blocks. */
const FORMER_MODE = 0o400;

export const ecBlockSwapCommands = {
  [CommandKind.SWAP_BLOCKS]: defineCommand({
    codec: SwapBlocksCommand,
    ranges: (c) => checkInodeIdRange(c.fileId) ?? checkInodeIdRange(c.copyId) ?? checkBlockFieldRanges(c.last),
    footprint: ({ fileId, copyId }) => ({ ...inodeCommandFootprint(fileId), others: [copyId], scans: true }),
    reply: SUCCESS_REPLY_CODEC,
    apply: swapBlocks,
  }),
};

/**
 * The file, if it can be converted and still has the bytes that it had when `last` was its last block. Every append,
 * truncate and concat changes the file's last block or that block's stamp.
 */
export function findEcConvertibleFile(tree: InodeTree, fileId: number, last: LoggedBlock | undefined): File | Refusal {
  const file = closedFile(tree, fileId);
  if (isFailure(file) || isSameBlock(last, blockFromEnd(tree, file, 1))) return file;
  return failure('IOException', `${pathOf(file)} was changed during its conversion`);
}

function closedFile(tree: InodeTree, id: number): File | Refusal {
  const file = tree.byId(id);
  if (file?.kind !== InodeKind.FILE) return failure('FileNotFoundException', `No file has the inode id ${id}`);
  if (file.underConstruction) return failure('IOException', `${pathOf(file)} is being written`);
  return checkNotInSnapshot(tree, file, pathOf(file)) ?? file;
}

/**
 * Completes a conversion: the file gets the blocks and the redundancy of its copy, and the copy gets those of the file.
 * All other attributes are unchanged (HDFS-14978). The caller is a superuser who has compared their bytes.
 */
function swapBlocks(context: NamespaceOpContext, command: SwapBlocksCommand): true | Refusal {
  const { view } = context;
  const refusal = checkSafeMode(context, 'Cannot convert a file');
  if (refusal !== undefined) return refusal;
  const file = findEcConvertibleFile(view.tree, command.fileId, command.last);
  if (isFailure(file)) return file;
  const copy = closedFile(view.tree, command.copyId);
  if (isFailure(copy)) return copy;
  if (copy.id === file.id || copy.lengthBytes !== file.lengthBytes || !copy.name.startsWith(`${file.id}.`)) {
    return failure('IOException', `${pathOf(copy)} is not a copy of ${pathOf(file)}`);
  }
  const growth = spaceConsumedOf(copy) - spaceConsumedOf(file);
  const full = checkQuota(file.parent, 0, growth, null, growthByStorageType(file, 0, growth));
  if (full !== undefined) return full;

  const [fileUsage, copyUsage] = [new FileQuotaUsage(file), new FileQuotaUsage(copy)];
  const newVersion = contentVersionOf(file.id, file.lengthBytes, blockFromEnd(view.tree, copy, 1));
  putXAttrs(view, file, xattrsWithEcConversionMark(view.tree, file, contentVersion(view.tree, file), newVersion));
  const [fileContent, copyContent] = [takeContent(view, file), takeContent(view, copy)];
  putContent(view, file, copyContent);
  putContent(view, copy, fileContent);
  copy.mode = FORMER_MODE;
  copy.mtimeMs = view.state.timeMs;
  view.saveFileUsage(file, fileUsage);
  view.saveFileUsage(copy, copyUsage);
  view.feed.ecPolicySet(file, ecPolicyOf(file)?.name ?? '');
  return true;
}

interface Content {
  readonly layout: Pick<File, 'redundancy' | 'blockSizeBytes' | 'blockCount' | 'parityBytes'>;
  readonly blocks: readonly BlockRow[];
}

function takeContent(view: NamespaceBatchView, file: File): Content {
  const { redundancy, blockSizeBytes, blockCount, parityBytes } = file;
  const blocks = Array.from({ length: blockCount }, (_, index) => view.blocks.get(file.id, index) as BlockRow);
  for (let index = 0; index < blockCount; index++) view.blocks.delete(file.id, index);
  return { layout: { redundancy, blockSizeBytes, blockCount, parityBytes }, blocks };
}

function putContent(view: NamespaceBatchView, file: File, { layout, blocks }: Content): void {
  Object.assign(file, layout);
  for (const [index, block] of blocks.entries()) {
    view.blocks.put(file, index, block, NO_SNAPSHOT_SPANS);
    view.events.blockMoved(block.id, file.id, file.redundancy);
  }
}
