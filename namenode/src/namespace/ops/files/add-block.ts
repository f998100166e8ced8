import { isFailure } from '@rfs/base/failure';
import type { BlockId, GenerationStamp, InodeId } from '@rfs/base/ids';
import { isStriped, MAX_BLOCK_GROUP_NUMBER } from '@rfs/protocol/erasure-coding';
import { failure } from '@rfs/protocol/exceptions';
import { AddBlockCommand, CommandKind } from '../../../generated/command.js';
import type { NamespaceOpContext } from '../../batch/context.js';
import { checkSafeMode } from '../../batch/context.js';
import type { StorageRef } from '../../block-events/events.js';
import { defineCommand } from '../../commands/command.js';
import { inodeCommandFootprint } from '../../commands/footprint.js';
import { checkBlockFieldRanges } from '../../commands/range-checks.js';
import { REPLY_NOT_CACHED } from '../../commands/reply-codecs.js';
import type { File } from '../../inodes/inode.js';
import { MAX_FILE_BYTES } from '../../inodes/usage.js';
import { WRONG_NAMESERVICE_REFUSAL } from '../../mounts/federation.js';
import { resolveFile } from '../../permissions/resolve.js';
import { checkQuotaForFileGrowth } from '../../quotas/quota.js';
import type { Refusal } from '../../refusal.js';
import { type BlockRow, StoredBlockState } from '../../rows/records.js';
import { blockFromEnd } from '../../tree/last-blocks.js';
import {
  bytesReservedByBlock,
  FileBlockEditor,
  hasMinReplication,
  isBlockLengthFinal,
  isSameBlock,
} from './file-edit.js';
import { checkLease, formatBlockWithStamp, formatExtendedBlock, requireOpenFileRow } from './lease.js';

/** The next block that a client must write, and its storages. */
export interface AllocatedBlock {
  readonly inode: InodeId;
  readonly id: BlockId;
  readonly stamp: GenerationStamp;
  readonly lengthBytes: number;
  /** The file's block size. */
  readonly maxBytes: number;
  readonly offsetBytes: number;
  readonly storages: readonly StorageRef[];
}

export const addBlockCommands = {
  [CommandKind.ADD_BLOCK]: defineCommand({
    codec: AddBlockCommand,
    ranges: (c) => checkBlockFieldRanges(c.previous),
    footprint: ({ fileId, path }) => inodeCommandFootprint(fileId || path),
    // The command specifies the previous block, so it detects a retry without the retry cache.
    reply: REPLY_NOT_CACHED,
    apply: addBlock,
  }),
};

/**
 * Commits the block that the client has finished, and adds the next one (FSDirWriteFileOp.validateAddBlock and
 * storeAllocatedBlock). A retry is detected because it specifies the penultimate block while the last block is still
 * empty. The retry gets the same block with the same storages.
 */
function addBlock(context: NamespaceOpContext, command: AddBlockCommand): AllocatedBlock | Refusal {
  const { view } = context;
  const path = resolveFile(view.tree, context.caller, command.path, command.fileId);
  if (isFailure(path)) return path;
  const refusal = checkSafeMode(context, 'Cannot add block to ', path.text);
  if (refusal !== undefined) return refusal;
  const file = checkLease(context, path, command.clientName, command.fileId);
  if (isFailure(file)) return file;
  const last = blockFromEnd(view.tree, file, 1);
  const before = blockFromEnd(view.tree, file, 2);
  const { previous } = command;
  if (!isSameBlock(previous, last)) {
    const boundary =
      previous === undefined &&
      last?.state === StoredBlockState.COMPLETE &&
      last.lengthBytes >= file.blockCapacityBytes;
    if (!boundary) {
      if (!isSameBlock(previous, before) && !repeatsFirst(command, file, last, before)) {
        return failure(
          'IOException',
          `Cannot allocate block in ${path.text}: passed 'previous' block ${formatExtendedBlock(context, previous)} ` +
            `does not match actual last block in file ${formatBlockWithStamp(last)}`,
        );
      }
      return repeat(context, command, file, last as BlockRow);
    }
  }
  const denied = checkProgress(context, command, path.text, file, last, before);
  if (denied !== undefined) return denied;
  // The leader chose no storages because the file was in another nameservice at the time, and has moved here since.
  if (command.targets.length === 0 && view.tree.federation !== undefined) return WRONG_NAMESERVICE_REFUSAL;

  const edit = new FileBlockEditor(view, file);
  if (before?.state === StoredBlockState.COMMITTED) edit.commit(file.blockCount - 2, before, before.lengthBytes, true);
  if (previous !== undefined && last !== undefined && last.state !== StoredBlockState.COMPLETE) {
    const length = last.state === StoredBlockState.COMMITTED ? last.lengthBytes : (previous.lengthBytes ?? 0);
    edit.commit(file.blockCount - 1, last, length, hasMinReplication(command.minimal, last, length));
  }
  const offsetBytes = file.lengthBytes;
  const block = view.blocks.allocate(file.redundancy);
  edit.append(block);
  edit.finish();
  const expected = view.internStorages(command.targets);
  view.openFiles.put(file.id, { ...requireOpenFileRow(view, file), expected, recoveryStamp: 0 });
  view.events.blockAllocated(block.id, block.stamp, file.id, file.redundancy, command.targets);
  return allocated(file, block, offsetBytes, command.targets);
}

/**
 * After an append to a file whose last block is full, the first call specifies no previous block. When this call is
 * retried, its block already exists after the full one and is still empty. HDFS refuses the retry.
 */
function repeatsFirst(
  { previous }: AddBlockCommand,
  file: File,
  last: BlockRow | undefined,
  before: BlockRow | undefined,
): boolean {
  if (previous !== undefined) return false;
  const emptyLast = last?.state === StoredBlockState.UNDER_CONSTRUCTION && last.lengthBytes === 0;
  return emptyLast && before?.state === StoredBlockState.COMPLETE && before.lengthBytes >= file.blockCapacityBytes;
}

/** Returns the last block again. The block gets the new storages if the first call found none. */
function repeat(
  { view }: NamespaceOpContext,
  command: AddBlockCommand,
  file: File,
  last: BlockRow,
): AllocatedBlock | Refusal {
  if (last.lengthBytes !== 0) {
    return failure(
      'IOException',
      `Request looked like a retry to allocate block ${formatBlockWithStamp(last)} but it already contains ` +
        `${last.lengthBytes} bytes`,
    );
  }
  const open = requireOpenFileRow(view, file);
  if (open.expected.length > 0) return allocated(file, last, file.lengthBytes, view.storages(open.expected));
  view.openFiles.put(file.id, { ...open, expected: view.internStorages(command.targets) });
  view.events.blockReopened(last.id, last.stamp, last.lengthBytes, command.targets);
  return allocated(file, last, file.lengthBytes, command.targets);
}

function checkProgress(
  { view }: NamespaceOpContext,
  command: AddBlockCommand,
  path: string,
  file: File,
  last: BlockRow | undefined,
  before: BlockRow | undefined,
): Refusal | undefined {
  if (
    before !== undefined &&
    before.state !== StoredBlockState.COMPLETE &&
    !hasMinReplication(command.minimal, before)
  ) {
    return failure('NotReplicatedYetException', `Not replicated yet: ${path}`);
  }
  const { maxBlocksPerFile } = view.limits;
  if (file.blockCount >= maxBlocksPerFile) {
    return failure(
      'IOException',
      'File has reached the limit on maximum number of blocks (dfs.namenode.fs-limits.max-blocks-per-file): ' +
        `${file.blockCount} >= ${maxBlocksPerFile}`,
    );
  }
  if (file.reservedBytes + file.blockCapacityBytes > MAX_FILE_BYTES) {
    return failure('IOException', `The file ${path} would have more than ${MAX_FILE_BYTES} bytes`);
  }
  if (isStriped(file.redundancy) && view.state.lastBlockId >= MAX_BLOCK_GROUP_NUMBER) {
    return failure(
      'IOException',
      `Cannot add a block group to ${path}: all block group ids are used. Write a replicated file`,
    );
  }
  let bytes = file.blockCapacityBytes;
  if (command.previous !== undefined && last !== undefined && !isBlockLengthFinal(last)) {
    if (last.state === StoredBlockState.UNDER_RECOVERY) {
      return failure(
        'IOException',
        `Commit or complete block ${formatBlockWithStamp(last)}, whereas it is under recovery.`,
      );
    }
    bytes += (command.previous.lengthBytes ?? 0) - bytesReservedByBlock(file, last);
  }
  return checkQuotaForFileGrowth(file, bytes);
}

function allocated(file: File, block: BlockRow, offsetBytes: number, storages: readonly StorageRef[]): AllocatedBlock {
  const { id, stamp, lengthBytes } = block;
  return { inode: file.id, id, stamp, lengthBytes, maxBytes: file.blockSizeBytes, offsetBytes, storages };
}
