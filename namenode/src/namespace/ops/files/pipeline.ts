import { isFailure } from '@rfs/base/failure';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { isStriped, type Redundancy, requiredDatanodeCount } from '@rfs/protocol/erasure-coding';
import { failure } from '@rfs/protocol/exceptions';
import {
  CommandKind,
  type LoggedBlock,
  UpdateBlockForPipelineCommand,
  UpdatePipelineCommand,
} from '../../../generated/command.js';
import type { NamespaceOpContext } from '../../batch/context.js';
import { checkSafeMode } from '../../batch/context.js';
import { defineCommand } from '../../commands/command.js';
import { inodeCommandFootprint } from '../../commands/footprint.js';
import { checkBlockFieldRanges } from '../../commands/range-checks.js';
import { REPLY_NOT_CACHED, SUCCESS_REPLY_CODEC } from '../../commands/reply-codecs.js';
import { type File, InodeKind } from '../../inodes/inode.js';
import { mayUseLease } from '../../leases/leased-file.js';
import type { Refusal } from '../../refusal.js';
import { type BlockRow, type OpenFileRow, StoredBlockState } from '../../rows/records.js';
import { SAFE_DEFAULTS_LOG_VERSION } from '../../rows/versions.js';
import { blockFromEnd } from '../../tree/last-blocks.js';
import { FileBlockEditor } from './file-edit.js';
import { formatBlockWithStamp, formatExtendedBlock } from './lease.js';

/** A block with the new generation stamp for its pipeline recovery. */
export interface BlockWithNewStamp {
  readonly id: BlockId;
  readonly stamp: GenerationStamp;
  readonly lengthBytes: number;
  /** The file's block size. */
  readonly maxBytes: number;
  readonly redundancy: Redundancy;
}

export const pipelineRecoveryCommands = {
  [CommandKind.UPDATE_BLOCK_FOR_PIPELINE]: defineCommand({
    codec: UpdateBlockForPipelineCommand,
    ranges: (c) => checkBlockFieldRanges(c.block),
    footprint: ({ inodeId }) => inodeCommandFootprint(inodeId),
    // A retry only consumes another stamp.
    reply: REPLY_NOT_CACHED,
    apply: updateBlockForPipeline,
  }),
  [CommandKind.UPDATE_PIPELINE]: defineCommand({
    codec: UpdatePipelineCommand,
    ranges: (c) => checkBlockFieldRanges(c.oldBlock) ?? checkBlockFieldRanges(c.newBlock),
    footprint: ({ inodeId }) => inodeCommandFootprint(inodeId),
    reply: SUCCESS_REPLY_CODEC,
    apply: updatePipeline,
  }),
};

/** Issues a new generation stamp for a pipeline recovery (FSNamesystem.bumpBlockGenerationStamp). */
function updateBlockForPipeline(
  context: NamespaceOpContext,
  command: UpdateBlockForPipelineCommand,
): BlockWithNewStamp | Refusal {
  const found = checkBlockBeingWritten(context, command.block, command.inodeId, command.clientName);
  if (isFailure(found)) return found;
  const { blockId, lengthBytes } = command.block;
  const { redundancy, blockSizeBytes: maxBytes } = found.file;
  return {
    id: blockId as BlockId,
    stamp: context.view.newStamp(),
    lengthBytes: lengthBytes ?? 0,
    maxBytes,
    redundancy,
  };
}

/** Records the new stamp and storages of a recovered pipeline (FSNamesystem.updatePipelineInternal). */
function updatePipeline(context: NamespaceOpContext, command: UpdatePipelineCommand): true | Refusal {
  const { view } = context;
  const { oldBlock, newBlock } = command;
  const found = checkBlockBeingWritten(context, oldBlock, command.inodeId, command.clientName);
  if (isFailure(found)) return found;
  const { file, open, last } = found;
  const oldText = formatExtendedBlock(context, oldBlock);
  const newText = formatExtendedBlock(context, newBlock);
  if (newBlock.stamp <= last.stamp) {
    return failure(
      'IOException',
      `Update ${oldText} but the new block ${newText} does not have a larger generation stamp than the last block ` +
        formatBlockWithStamp(last),
    );
  }
  if (newBlock.stamp > view.state.lastStamp) {
    return failure(
      'IOException',
      `Update ${oldText} but the generation stamp of the new block ${newText} was not given out`,
    );
  }
  const lengthBytes = newBlock.lengthBytes ?? 0;
  // A snapshot records what the datanodes have acknowledged. The writer may have missed that, and then sends it again.
  const isWriterBehind = view.state.version >= SAFE_DEFAULTS_LOG_VERSION && lengthBytes >= (oldBlock.lengthBytes ?? 0);
  if (lengthBytes < last.lengthBytes && !isWriterBehind) {
    return failure(
      'IOException',
      `Update ${oldText} (size=${oldBlock.lengthBytes ?? 0}) to a smaller size block ${newText} (size=${lengthBytes})`,
    );
  }
  // No datanode could recover a block group with more storages than internal blocks.
  if (isStriped(file.redundancy) && command.storages.length > requiredDatanodeCount(file.redundancy)) {
    return failure(
      'IOException',
      `Update ${oldText} with more datanodes than ${file.redundancy.name} has internal blocks`,
    );
  }

  const edit = new FileBlockEditor(view, file);
  const stamp = newBlock.stamp as GenerationStamp;
  const updated = { ...last, stamp, lengthBytes: Math.max(lengthBytes, last.lengthBytes) };
  edit.replace(file.blockCount - 1, last, updated);
  edit.finish();
  view.openFiles.put(file.id, { ...open, expected: view.internStorages(command.storages) });
  view.events.blockReopened(last.id, stamp, updated.lengthBytes, command.storages);
  return true;
}

interface BlockBeingWritten {
  readonly file: File;
  readonly open: OpenFileRow;
  readonly last: BlockRow;
}

/** The block must be the one that this client is writing for its file (FSNamesystem.checkUCBlock). */
function checkBlockBeingWritten(
  context: NamespaceOpContext,
  block: LoggedBlock,
  inodeId: number,
  clientName: string,
): BlockBeingWritten | Refusal {
  const { view } = context;
  const text = formatExtendedBlock(context, block);
  const refusal = checkSafeMode(context, 'Cannot get a new generation stamp and an access token for block ', text);
  if (refusal !== undefined) return refusal;
  const file = view.tree.byId(inodeId);
  if (file?.kind !== InodeKind.FILE) return failure('IOException', `${text} does not exist.`);
  const last = blockFromEnd(view.tree, file, 1);
  if (last === undefined) return failure('IOException', `${text} does not exist.`);
  if (last.id !== block.blockId || last.state !== StoredBlockState.UNDER_CONSTRUCTION) {
    const state = last.id === block.blockId ? STATE_NAMES[last.state] : 'COMPLETE';
    return failure('IOException', `Unexpected BlockUCState: ${text} is ${state} but not UNDER_CONSTRUCTION`);
  }
  const open = file.underConstruction ? view.openFiles.get(file.id) : undefined;
  if (open === undefined) {
    return failure(
      'IOException',
      `The file ${formatBlockWithStamp(last)} belonged to does not exist or it is not under construction.`,
    );
  }
  if (open.holder !== clientName || !mayUseLease(view.tree, context.caller, file)) {
    return failure('LeaseExpiredException', `Lease mismatch: ${text} is accessed by a non lease holder ${clientName}`);
  }
  return { file, open, last };
}

const STATE_NAMES = ['UNDER_CONSTRUCTION', 'UNDER_RECOVERY', 'COMMITTED', 'COMPLETE'];
