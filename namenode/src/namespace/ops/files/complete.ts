import { isFailure } from '@rfs/base/failure';
import { idToText } from '@rfs/base/ids';
import { failure } from '@rfs/protocol/exceptions';
import { CommandKind, CompleteCommand } from '../../../generated/command.js';
import type { OpContext } from '../../batch/context.js';
import { checkSafeMode } from '../../batch/context.js';
import { command } from '../../commands/command.js';
import { entryAt } from '../../commands/footprint.js';
import { blockRanges } from '../../commands/ranges.js';
import { SUCCESS } from '../../commands/replies.js';
import { InodeKind } from '../../inodes/inode.js';
import { resolveFile } from '../../permissions/resolve.js';
import type { Refusal } from '../../refusal.js';
import { BlockState } from '../../rows/records.js';
import { blockFromEnd } from '../../tree/last-blocks.js';
import type { ResolvedPath } from '../../tree/resolved-path.js';
import { FileEdit, isFinal, isMinimal, sameBlock } from './file-edit.js';
import { blockText, checkLease } from './lease.js';

export const completeCommands = {
  [CommandKind.COMPLETE]: command({
    codec: CompleteCommand,
    ranges: (c) => blockRanges(c.last),
    footprint: ({ fileId, path }) => entryAt(fileId || path),
    // Cached, because after an append by the same client the lease and the last block are unchanged, and a duplicate
    // call would close the file again.
    reply: SUCCESS,
    apply: complete,
  }),
};

/**
 * Commits the last block and closes the file. Returns false while a block is below its minimum replication. If the file
 * is already closed and ends with the same block, the result is true (FSDirWriteFileOp.completeFileInternal,
 * HDFS-3031).
 *
 * A client that specifies no last block although one is being written is refused. HDFS would return false forever.
 * hdfs-native does this for each file that it could not write, and would then retry for 15 s to no effect.
 */
export function complete(context: OpContext, command: CompleteCommand): boolean | Refusal {
  const { view } = context;
  const refusal = checkSafeMode(context, 'Cannot complete file ', command.path);
  if (refusal !== undefined) return refusal;
  const path = resolveFile(view.tree, context.caller, command.path, command.fileId);
  if (isFailure(path)) return path;
  const file = checkLease(context, path, command.clientName, command.fileId);
  if (isFailure(file)) return isRepeated(context, command, path, file) ? true : file;
  const last = blockFromEnd(view.tree, file, 1);
  const before = blockFromEnd(view.tree, file, 2);
  const given = command.last;
  if (given === undefined && last !== undefined && !isFinal(last)) {
    return failure('IOException', `Cannot complete ${command.path} without its last block ${blockText(last)}`);
  }
  if (before !== undefined && before.state !== BlockState.COMPLETE && !isMinimal(command.minimal, before)) return false;
  const commits = given !== undefined && last !== undefined && !isFinal(last);
  if (commits) {
    if (last.state === BlockState.UNDER_RECOVERY) {
      return failure('IOException', `Commit or complete block ${blockText(last)}, whereas it is under recovery.`);
    }
    if (given.stamp !== last.stamp || given.blockId !== last.id) {
      return failure(
        'IOException',
        `Commit block with mismatching GS. NN has ${blockText(last)}, client submits blk_${idToText(given.blockId)}_${given.stamp}`,
      );
    }
  }

  const edit = new FileEdit(view, file);
  if (before?.state === BlockState.COMMITTED) edit.commit(file.blockCount - 2, before, before.lengthBytes, true);
  let done = last === undefined || last.state === BlockState.COMPLETE;
  if (last !== undefined && !done && (commits || last.state === BlockState.COMMITTED)) {
    const length = commits ? (given.lengthBytes ?? 0) : last.lengthBytes;
    done = isMinimal(command.minimal, last, length);
    if (done || commits) edit.commit(file.blockCount - 1, last, length, done);
  }
  if (done) edit.close();
  edit.finish();
  return done;
}

/** True for a retry by a client that did not receive the response to the call that closed the file. */
function isRepeated({ view }: OpContext, command: CompleteCommand, path: ResolvedPath, refusal: Refusal): boolean {
  const { last } = path;
  if (refusal.code !== 'LeaseExpiredException' || last?.kind !== InodeKind.FILE || last.underConstruction) return false;
  return sameBlock(command.last, blockFromEnd(view.tree, last, 1));
}
