import { CommandKind, TouchAccessTimesCommand } from '../../../generated/command.js';
import type { NamespaceOpContext } from '../../batch/context.js';
import { defineCommand } from '../../commands/command.js';
import { EMPTY_COMMAND_FOOTPRINT } from '../../commands/footprint.js';
import { skipFieldRangeChecks } from '../../commands/range-checks.js';
import { REPLY_NOT_CACHED } from '../../commands/reply-codecs.js';
import { InodeKind, pathOf } from '../../inodes/inode.js';

/**
 * Limits the total path length of one command. The command lists files by id, but each file gets an event with its
 * path, so the paths determine how much the log entry writes. Files beyond the limit get their access time at their
 * next read.
 */
const MAX_PATH_CHARS = 2_000_000;

export const accessTimeCommands = {
  [CommandKind.TOUCH_ACCESS_TIMES]: defineCommand({
    codec: TouchAccessTimesCommand,
    ranges: skipFieldRangeChecks,
    footprint: ({ inodeIds }) => ({ ...EMPTY_COMMAND_FOOTPRINT, others: inodeIds }),
    reply: REPLY_NOT_CACHED,
    apply: touchAccessTimes,
  }),
};

/**
 * Sets the access times of files that were read, if the old times are older than the precision. Returns how many were
 * set.
 */
function touchAccessTimes({ view, timeMs }: NamespaceOpContext, command: TouchAccessTimesCommand): number {
  const precision = view.limits.accessTimePrecisionMs;
  if (precision === 0 || view.state.safeMode) return 0;
  let touched = 0;
  let pathChars = 0;
  for (const id of command.inodeIds) {
    const inode = view.tree.byId(id);
    if (inode?.kind !== InodeKind.FILE || timeMs <= inode.atimeMs + precision) continue;
    pathChars += pathOf(inode).length;
    if (pathChars > MAX_PATH_CHARS) break;
    inode.atimeMs = timeMs;
    view.save(inode);
    view.feed.timesSet(inode, false, true);
    touched++;
  }
  return touched;
}
