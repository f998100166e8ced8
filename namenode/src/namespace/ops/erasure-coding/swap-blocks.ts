import { isFailure } from '@rfs/base/failure';
import { contentVersionOf } from '@rfs/protocol/attributes';
import { failure } from '@rfs/protocol/exceptions';
import { CommandKind, type LoggedBlock, SwapBlocksCommand } from '../../../generated/command.js';
import { putXAttrs } from '../../batch/attribute-rows.js';
import type { BatchView } from '../../batch/batch-view.js';
import { checkSafeMode, type OpContext } from '../../batch/context.js';
import { command } from '../../commands/command.js';
import { entryAt } from '../../commands/footprint.js';
import { blockRanges, inodeIdRange } from '../../commands/ranges.js';
import { SUCCESS } from '../../commands/replies.js';
import { type File, InodeKind, pathOf } from '../../inodes/inode.js';
import { ecPolicyOf } from '../../inodes/redundancy.js';
import { NO_SPANS } from '../../inodes/snapshot-spans.js';
import { FileUsage, spaceOf } from '../../inodes/usage.js';
import { checkQuota } from '../../quotas/quota.js';
import { growthByType } from '../../quotas/type-spaces.js';
import type { Refusal } from '../../refusal.js';
import type { BlockRow } from '../../rows/records.js';
import { contentVersion } from '../../tree/content-version.js';
import { markedAsConverted } from '../../tree/conversions.js';
import { blockFromEnd } from '../../tree/last-blocks.js';
import type { Tree } from '../../tree/tree.js';
import { sameBlock } from '../files/file-edit.js';
import { checkNotInSnapshot } from '../files/snapshot-check.js';

/** The mode of a conversion's temporary copy once it holds the file's former blocks. */
const FORMER_MODE = 0o400;

export const swapBlocksCommands = {
  [CommandKind.SWAP_BLOCKS]: command({
    codec: SwapBlocksCommand,
    ranges: (c) => inodeIdRange(c.fileId) ?? inodeIdRange(c.copyId) ?? blockRanges(c.last),
    footprint: ({ fileId, copyId }) => ({ ...entryAt(fileId), others: [copyId], scans: true }),
    reply: SUCCESS,
    apply: swapBlocks,
  }),
};

/**
 * The file, if it can be converted and still has the bytes that it had when `last` was its last block. Every append,
 * truncate and concat changes the file's last block or that block's stamp.
 */
export function convertibleFile(tree: Tree, fileId: number, last: LoggedBlock | undefined): File | Refusal {
  const file = closedFile(tree, fileId);
  if (isFailure(file) || sameBlock(last, blockFromEnd(tree, file, 1))) return file;
  return failure('IOException', `${pathOf(file)} was changed during its conversion`);
}

function closedFile(tree: Tree, id: number): File | Refusal {
  const file = tree.byId(id);
  if (file?.kind !== InodeKind.FILE) return failure('FileNotFoundException', `No file has the inode id ${id}`);
  if (file.underConstruction) return failure('IOException', `${pathOf(file)} is being written`);
  return checkNotInSnapshot(tree, file, pathOf(file)) ?? file;
}

/**
 * Completes a conversion: the file gets the blocks and the redundancy of its copy, and the copy gets those of the file.
 * All other attributes are unchanged (HDFS-14978). The caller is a superuser who has compared their bytes.
 */
function swapBlocks(context: OpContext, command: SwapBlocksCommand): true | Refusal {
  const { view } = context;
  const refusal = checkSafeMode(context, 'Cannot convert a file');
  if (refusal !== undefined) return refusal;
  const file = convertibleFile(view.tree, command.fileId, command.last);
  if (isFailure(file)) return file;
  const copy = closedFile(view.tree, command.copyId);
  if (isFailure(copy)) return copy;
  if (copy.id === file.id || copy.lengthBytes !== file.lengthBytes || !copy.name.startsWith(`${file.id}.`)) {
    return failure('IOException', `${pathOf(copy)} is not a copy of ${pathOf(file)}`);
  }
  const growth = spaceOf(copy) - spaceOf(file);
  const full = checkQuota(file.parent, 0, growth, null, growthByType(file, 0, growth));
  if (full !== undefined) return full;

  const [fileUsage, copyUsage] = [new FileUsage(file), new FileUsage(copy)];
  const newVersion = contentVersionOf(file.id, file.lengthBytes, blockFromEnd(view.tree, copy, 1));
  putXAttrs(view, file, markedAsConverted(view.tree, file, contentVersion(view.tree, file), newVersion));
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

function takeContent(view: BatchView, file: File): Content {
  const { redundancy, blockSizeBytes, blockCount, parityBytes } = file;
  const blocks = Array.from({ length: blockCount }, (_, index) => view.block(file.id, index) as BlockRow);
  for (let index = 0; index < blockCount; index++) view.deleteBlock(file.id, index);
  return { layout: { redundancy, blockSizeBytes, blockCount, parityBytes }, blocks };
}

function putContent(view: BatchView, file: File, { layout, blocks }: Content): void {
  Object.assign(file, layout);
  for (const [index, block] of blocks.entries()) {
    view.putBlock(file, index, block, NO_SPANS);
    view.events.blockMoved(block.id, file.id, file.redundancy);
  }
}
