import { isFailure } from '@rfs/base/failure';
import { idToText } from '@rfs/base/ids';
import { isStriped } from '@rfs/protocol/erasure-coding';
import { AbandonBlockCommand, CommandKind } from '../../../generated/command.js';
import type { NamespaceOpContext } from '../../batch/context.js';
import { checkSafeMode } from '../../batch/context.js';
import { defineCommand } from '../../commands/command.js';
import { inodeCommandFootprint } from '../../commands/footprint.js';
import { checkBlockFieldRanges } from '../../commands/range-checks.js';
import { REPLY_NOT_CACHED } from '../../commands/reply-codecs.js';
import { resolveFile } from '../../permissions/resolve.js';
import type { Refusal } from '../../refusal.js';
import { blockFromEnd } from '../../tree/last-blocks.js';
import { FileBlockEditor } from './file-edit.js';
import { checkLease, requireOpenFileRow } from './lease.js';

export const abandonBlockCommands = {
  [CommandKind.ABANDON_BLOCK]: defineCommand({
    codec: AbandonBlockCommand,
    ranges: (c) => checkBlockFieldRanges(c.block),
    footprint: ({ fileId, path }) => inodeCommandFootprint(fileId || path),
    // The command specifies a unique block, so it detects a retry without the retry cache.
    reply: REPLY_NOT_CACHED,
    apply: abandonBlock,
  }),
};

/**
 * Removes the last block if it is the one that the client abandons. Any other block is not an error (FSDirWriteFileOp).
 */
function abandonBlock(context: NamespaceOpContext, command: AbandonBlockCommand): true | Refusal {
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
  const open = requireOpenFileRow(view, file);
  // During a copy-on-truncate, the original block belongs only to snapshots.
  if (last === undefined || last.id !== command.block.blockId || open.copyId > 0) return true;

  const edit = new FileBlockEditor(view, file);
  edit.removeLast(last);
  edit.finish();
  view.openFiles.put(file.id, { ...open, expected: [], recoveryStamp: 0 });
  return true;
}
