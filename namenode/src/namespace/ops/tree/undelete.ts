import { isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import { CommandKind, PurgeDeletedCommand, UndeleteCommand } from '../../../generated/command.js';
import type { BatchView } from '../../batch/batch-view.js';
import { checkSafeMode, type OpContext } from '../../batch/context.js';
import { command } from '../../commands/command.js';
import { SCAN, subtreeAt } from '../../commands/footprint.js';
import { NO_RANGES, range } from '../../commands/ranges.js';
import { NOT_CACHED, SUCCESS } from '../../commands/replies.js';
import { type Directory, InodeKind } from '../../inodes/inode.js';
import { NO_SPANS } from '../../inodes/snapshot-spans.js';
import { checkSuperuser } from '../../permissions/permissions.js';
import { descendantOf, findUndeleted, needsSubtreeCheck } from '../../reads/deleted.js';
import { listZones } from '../../reads/encryption-zones.js';
import type { Refusal } from '../../refusal.js';
import { Table } from '../../rows/keys.js';
import { isBeingReencrypted, zoneOf } from '../../tree/encryption.js';
import { checkPathLength } from '../../tree/path.js';
import type { ResolvedPath } from '../../tree/resolved-path.js';
import { type Retained, retainedById } from '../../tree/retained.js';
import { checkSubtreeRemoval, removeInode } from './removal.js';
import { checkQuotaForRename } from './renaming.js';
import { forgetDeletion } from './retention.js';

/** The maximum number of entries in one command. Each entry may remove 256 blocks immediately. */
export const MAX_PURGED_ENTRIES = 100;

const countRange = range('number of purged entries', 0, MAX_PURGED_ENTRIES);

export const undeleteCommands = {
  [CommandKind.UNDELETE]: command({
    codec: UndeleteCommand,
    ranges: NO_RANGES,
    footprint: ({ path }) => ({ ...subtreeAt(path), scans: true }),
    reply: SUCCESS,
    apply: undelete,
  }),
  [CommandKind.PURGE_DELETED]: command({
    codec: PurgeDeletedCommand,
    ranges: ({ entries }) => countRange(entries.length),
    footprint: () => SCAN,
    reply: NOT_CACHED,
    apply: purgeDeleted,
  }),
};

/**
 * Moves a retained entry back into the tree, with its inode id and all its attributes. The checks are those of a
 * rename.
 */
function undelete(context: OpContext, command: UndeleteCommand): true | Refusal {
  const { view, caller } = context;
  const found =
    checkSafeMode(context, 'Cannot undelete ', command.path) ??
    findUndeleted(view.tree, caller, command.path, command.inodeId);
  if (isFailure(found)) return found;
  const { inode, record, target } = found;
  const parent = target.parent as Directory;
  const refusal =
    (needsSubtreeCheck(caller, found)
      ? checkSubtreeRemoval(context, inode, record.path, command.subtreeCheck)
      : undefined) ??
    checkPathLength(target.text, 'undelete') ??
    checkZone(view, found, target) ??
    checkQuotaForRename(context, inode, target, parent);
  if (refusal !== undefined) return refusal;

  forgetDeletion(view, record);
  view.feed.pathsChanged();
  view.feed.renamed(inode, parent, target.name, false, null);
  view.relocate(inode, parent, target.name);
  if (inode.kind === InodeKind.DIRECTORY) resumeReencryptions(view);
  return true;
}

function checkZone({ tree }: BatchView, { record }: Retained, target: ResolvedPath): Refusal | undefined {
  const zone = zoneOf(tree, target.parent);
  const refuse = (why: string): Refusal => failure('IOException', `Cannot undelete ${target.text}: ${why}`);
  if (zone?.root.id !== record.zoneId) {
    const where = record.zoneId === undefined ? 'outside of all encryption zones' : 'in its own encryption zone';
    return refuse(`it can only be restored ${where}. Specify its id and a path there`);
  }
  return zone && isBeingReencrypted(zone)
    ? refuse('its zone is being re-encrypted. Wait until the re-encryption has finished')
    : undefined;
}

/** Resumes the re-encryptions that the leader stopped when their zones were deleted. */
function resumeReencryptions(view: BatchView): void {
  for (const { root } of listZones(view.tree, 0, Number.POSITIVE_INFINITY, isBeingReencrypted).zones)
    view.setRow(view.tree.keys.ofInode(Table.REENCRYPTIONS, root.id), new Uint8Array(0), NO_SPANS);
}

/** Permanently removes retained entries, like a delete without retention. Returns the number that still existed. */
function purgeDeleted(context: OpContext, { entries }: PurgeDeletedCommand): number | Refusal {
  const { view, caller } = context;
  const refusal = checkSuperuser(caller, 'purgeDeleted') ?? checkSafeMode(context, 'Cannot purge deleted files');
  if (refusal !== undefined) return refusal;
  let count = 0;
  for (const { inodeId, below = '' } of entries) {
    const retained = retainedById(view.tree, inodeId);
    const inode = retained && descendantOf(view.tree, retained.inode, below);
    if (retained === undefined || inode === undefined) continue;
    if (inode === retained.inode) forgetDeletion(view, retained.record);
    removeInode(view, inode);
    count++;
  }
  return count;
}
