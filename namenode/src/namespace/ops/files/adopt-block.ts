import type { GenerationStamp } from '@rfs/base/ids';
import { isStripedId } from '@rfs/protocol/erasure-coding';
import { failure } from '@rfs/protocol/exceptions';
import type { LoggedBlock, ReleaseLeaseCommand } from '../../../generated/command.js';
import type { NamespaceOpContext } from '../../batch/context.js';
import { type File, InodeFlag, pathOf } from '../../inodes/inode.js';
import { checkSuperuser } from '../../permissions/permissions.js';
import type { Refusal } from '../../refusal.js';
import { StoredBlockState } from '../../rows/records.js';
import { blockFromEnd } from '../../tree/last-blocks.js';
import { isLastBlockInSnapshot } from './copy-on-truncate.js';
import { FileBlockEditor } from './file-edit.js';

/**
 * Reopens a closed file, with the version of its last block that the datanodes have after a restore. The lease recovery
 * that follows excludes all older replicas. Quotas are not checked, because the bytes are already stored.
 */
export function reopenWithNewerBlock(
  { view, caller, clientMachine }: NamespaceOpContext,
  { reported, holder, newHolder = '' }: ReleaseLeaseCommand,
  { blockId, stamp, lengthBytes = 0 }: LoggedBlock,
  file: File,
): Refusal | undefined {
  const denied = checkSuperuser(caller, 'adoptReplicas');
  if (denied !== undefined) return denied;
  const refuse = (why: string): Refusal =>
    failure('IOException', `Cannot adopt the replicas of ${pathOf(file)}: ${why}`);
  const last = blockFromEnd(view.tree, file, 1);
  if (file.underConstruction || holder !== undefined) return refuse('it is open. Recover its lease first');
  if (last?.id !== blockId || isStripedId(last.id) || last.stamp >= stamp || reported.length === 0)
    return refuse('it has changed since it was checked. Try again');
  if (lengthBytes < last.lengthBytes && isLastBlockInSnapshot(view, file, last))
    return refuse('they are shorter than the block in its snapshots. Delete these snapshots first');

  // The stamp may have been issued by another nameservice, and the recovery stamp must be higher.
  view.state.lastStamp = Math.max(view.state.lastStamp, stamp);
  const edit = new FileBlockEditor(view, file);
  const state = StoredBlockState.UNDER_CONSTRUCTION;
  edit.replace(file.blockCount - 1, last, { ...last, stamp: stamp as GenerationStamp, lengthBytes, state });
  file.flags |= InodeFlag.UNDER_CONSTRUCTION;
  edit.finish();
  view.events.blockReopened(last.id, stamp as GenerationStamp, lengthBytes, reported);
  view.feed.appended(file, false);
  view.openFiles.put(file.id, {
    holder: newHolder,
    user: caller.user,
    clientMachine,
    expected: view.internStorages(reported),
    recoveryStamp: 0,
    truncateBytes: -1,
    excessBytes: 0,
    copyId: 0,
  });
  return undefined;
}
