import { isFailure } from '@rfs/base/failure';
import type { BlockId, GenerationStamp, InodeId } from '@rfs/base/ids';
import { isStriped } from '@rfs/protocol/erasure-coding';
import { failure, wrapAsRetriable } from '@rfs/protocol/exceptions';
import { AppendCommand, CommandKind, decodeAppendRecord, encodeAppendRecord } from '../../../generated/command.js';
import type { NamespaceOpContext } from '../../batch/context.js';
import { checkSafeMode } from '../../batch/context.js';
import { defineCommand } from '../../commands/command.js';
import { inodeCommandFootprint } from '../../commands/footprint.js';
import { checkClientNameLength } from '../../commands/range-checks.js';
import { type CachedReplyCodec, fileStatusFromCachedReply } from '../../commands/reply-codecs.js';
import { type File, InodeFlag, InodeKind } from '../../inodes/inode.js';
import { Access } from '../../permissions/access.js';
import { checkAccess } from '../../permissions/permissions.js';
import { PathResolutionMode, resolvePath } from '../../permissions/resolve.js';
import { checkQuotaForFileGrowth } from '../../quotas/quota.js';
import type { Refusal } from '../../refusal.js';
import { type BlockRow, StoredBlockState } from '../../rows/records.js';
import { type FileStatus, fileStatusForPath, fileStatusOf } from '../../tree/file-status.js';
import { blockFromEnd } from '../../tree/last-blocks.js';
import type { AllocatedBlock } from './add-block.js';
import { CreateFlag } from './create.js';
import { FileBlockEditor, isSameBlock } from './file-edit.js';
import { checkFileNotOpenForWrite, formatBlockWithStamp } from './lease.js';

/** A file that was opened for appending: its status, and its last block if the client must continue in it. */
export interface FileOpenedForAppend {
  readonly status: FileStatus;
  readonly lastBlock: AllocatedBlock | undefined;
}

const CACHED_APPEND: CachedReplyCodec<FileOpenedForAppend> = {
  isCached: () => true,
  encode: (writer, { status, lastBlock }) =>
    encodeAppendRecord(writer, {
      status,
      lastBlock: lastBlock && { blockId: lastBlock.id, stamp: lastBlock.stamp, lengthBytes: lastBlock.lengthBytes },
      storages: [...(lastBlock?.storages ?? [])],
      offsetBytes: lastBlock?.offsetBytes,
    }),
  decode: (reader) => {
    const { status, lastBlock, offsetBytes = 0, storages } = decodeAppendRecord(reader, reader.end);
    return {
      status: fileStatusFromCachedReply(status),
      lastBlock: lastBlock && {
        inode: status.id as InodeId,
        id: lastBlock.blockId as BlockId,
        stamp: lastBlock.stamp as GenerationStamp,
        lengthBytes: lastBlock.lengthBytes ?? 0,
        maxBytes: status.blockSizeBytes,
        offsetBytes,
        storages,
      },
    };
  },
};

export const appendCommands = {
  [CommandKind.APPEND]: defineCommand({
    codec: AppendCommand,
    ranges: (c) => checkClientNameLength(c.clientName.length),
    footprint: ({ path }) => inodeCommandFootprint(path),
    reply: CACHED_APPEND,
    apply: append,
  }),
};

/** Opens a file for appending, in its last block or in a new one (FSDirAppendOp.appendFile). */
function append(context: NamespaceOpContext, command: AppendCommand): FileOpenedForAppend | Refusal {
  const { view, caller } = context;
  const refusal = checkSafeMode(context, 'Cannot append to file', command.path);
  if (refusal !== undefined) return refusal;
  const path = resolvePath(view.tree, caller, command.path, PathResolutionMode.CHANGE);
  if (isFailure(path)) return path;
  if (path.last?.kind === InodeKind.DIRECTORY) {
    return failure(
      'FileAlreadyExistsException',
      `Cannot append to directory ${path.text}; already exists as a directory.`,
    );
  }
  const denied = checkAccess(view.tree, caller, path, Access.WRITE);
  if (denied !== undefined) return denied;
  const file = path.last;
  if (file === undefined) {
    return failure(
      'FileNotFoundException',
      `Failed to append to non-existent file ${path.text} for client ${context.clientMachine}`,
    );
  }
  if (file.kind !== InodeKind.FILE) return failure('FileNotFoundException', `Path is not a file: ${path.text}`);
  const inNewBlock = (command.flags & CreateFlag.NEW_BLOCK) !== 0;
  if (isStriped(file.redundancy) && !inNewBlock) {
    return failure(
      'UnsupportedOperationException',
      'Append on EC file without new block is not supported. Use NEW_BLOCK create flag while appending file.',
    );
  }
  const last = blockFromEnd(view.tree, file, 1);
  const { clientName, expiredHolder } = command;
  const invalid =
    checkFileNotOpenForWrite(context, 'APPEND_FILE', file, path.text, clientName, expiredHolder) ??
    checkLastBlock(command, path.text, last) ??
    checkQuotaForFileGrowth(file, last === undefined ? 0 : file.blockCapacityBytes - last.lengthBytes);
  if (invalid !== undefined) return invalid;

  const edit = new FileBlockEditor(view, file);
  let lastBlock: AllocatedBlock | undefined;
  let expected: number[] = [];
  if (last !== undefined && inNewBlock) lastBlock = placed(file, last, []);
  else if (last !== undefined && last.lengthBytes !== file.blockSizeBytes) {
    edit.replace(file.blockCount - 1, last, { ...last, state: StoredBlockState.UNDER_CONSTRUCTION });
    expected = view.internStorages(command.storages);
    view.events.blockReopened(last.id, last.stamp, last.lengthBytes, command.storages);
    lastBlock = placed(file, last, command.storages);
  }
  file.flags |= InodeFlag.UNDER_CONSTRUCTION;
  edit.finish();
  view.feed.appended(file, inNewBlock);
  view.openFiles.put(file.id, {
    holder: clientName,
    user: context.caller.user,
    clientMachine: context.clientMachine,
    expected,
    recoveryStamp: 0,
    truncateBytes: -1,
    excessBytes: 0,
    copyId: 0,
  });
  return { status: fileStatusForPath(command.path, fileStatusOf(file, view.tree, '')), lastBlock };
}

/**
 * The leader checked the last block before it proposed the command. That block must still be the last one, with enough
 * replicas.
 */
function checkLastBlock(command: AppendCommand, path: string, last: BlockRow | undefined): Refusal | undefined {
  if (last === undefined) return undefined;
  if (last.state !== StoredBlockState.COMPLETE) {
    return wrapAsRetriable(
      failure(
        'NotReplicatedYetException',
        `append: lastBlock=${formatBlockWithStamp(last)} of src=${path} is COMMITTED but not yet COMPLETE.`,
      ),
    );
  }
  if (!isSameBlock(command.lastBlock, last)) {
    return failure('RetriableException', `append: ${path} has changed since it was checked`);
  }
  if (command.sufficientlyReplicated === true) return undefined;
  return failure(
    'IOException',
    `append: lastBlock=${formatBlockWithStamp(last)} of src=${path} is not sufficiently replicated yet.`,
  );
}

function placed(file: File, block: BlockRow, storages: AllocatedBlock['storages']): AllocatedBlock {
  const { id, stamp, lengthBytes } = block;
  const offsetBytes = file.lengthBytes - lengthBytes;
  return { inode: file.id, id, stamp, lengthBytes, maxBytes: file.blockSizeBytes, offsetBytes, storages };
}
