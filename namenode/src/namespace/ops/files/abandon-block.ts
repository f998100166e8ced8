import { isFailure } from '@rfs/base/failure';
import { idToText } from '@rfs/base/ids';
import { isStriped } from '@rfs/protocol/erasure-coding';
import { AbandonBlockCommand, CommandKind } from '../../../generated/command.js';
import type { OpContext } from '../../batch/context.js';
import { checkSafeMode } from '../../batch/context.js';
import { command } from '../../commands/command.js';
import { entryAt } from '../../commands/footprint.js';
import { blockRanges } from '../../commands/ranges.js';
import { NOT_CACHED } from '../../commands/replies.js';
import { resolveFile } from '../../permissions/resolve.js';
import type { Refusal } from '../../refusal.js';
import { blockFromEnd } from '../../tree/last-blocks.js';
import { FileEdit } from './file-edit.js';
import { checkLease, openRow } from './lease.js';

export const abandonBlockCommands = {
  [CommandKind.ABANDON_BLOCK]: command({
    codec: AbandonBlockCommand,
    ranges: (c) => blockRanges(c.block),
    footprint: ({ fileId, path }) => entryAt(fileId || path),
    // The command specifies a unique block, so it detects a retry without the retry cache.
    reply: NOT_CACHED,
    apply: abandonBlock,
  }),
};

/**
 * Removes the last block if it is the one that the client abandons. Any other block is not an error (FSDirWriteFileOp).
 */
function abandonBlock(context: OpContext, command: AbandonBlockCommand): true | Refusal {
  const { view } = context;
  const refusal = checkSafeMode(
    context,
    `Cannot abandon block blk_${idToText(command.block.blockId)} for file ${command.path}`,
  );
  if (refusal !== undefined) return refusal;
  const path = resolveFile(view.tree, context.caller, command.path, command.fileId);
  if (isFailure(path)) return path;
  const file = checkLease(context, path, command.clientName, command.fileId);
  if (isFailure(file)) return file;
  // The writer of one internal block cannot abandon the whole block group.
  if (isStriped(file.redundancy)) return true;
  const last = blockFromEnd(view.tree, file, 1);
  const open = openRow(view, file);
  // During a copy-on-truncate, the original block belongs only to snapshots.
  if (last === undefined || last.id !== command.block.blockId || open.copyId > 0) return true;

  const edit = new FileEdit(view, file);
  edit.removeLast(last);
  edit.finish();
  view.putOpenFile(file.id, { ...open, expected: [], recoveryStamp: 0 });
  return true;
}
