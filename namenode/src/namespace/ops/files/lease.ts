import { assert } from '@rfs/base/assert';
import { idToText } from '@rfs/base/ids';
import { failure } from '@rfs/protocol/exceptions';
import type { LoggedBlock } from '../../../generated/command.js';
import type { NamespaceBatchView } from '../../batch/batch-view.js';
import type { NamespaceOpContext } from '../../batch/context.js';
import type { File } from '../../inodes/inode.js';
import { InodeFlag } from '../../inodes/inode.js';
import { resolveLeasedFile } from '../../leases/leased-file.js';
import type { Refusal } from '../../refusal.js';
import type { BlockRow, OpenFileRow } from '../../rows/records.js';
import { StoredBlockState } from '../../rows/records.js';
import type { ResolvedPath } from '../../tree/resolved-path.js';

/** The open file at the path, if `holder` is writing it. */
export function checkLease(
  { view, caller }: NamespaceOpContext,
  path: ResolvedPath,
  holder: string,
  fileId: number,
): File | Refusal {
  return resolveLeasedFile(view, caller, path, holder, fileId);
}

/** The open-file row of a file whose lease was checked. */
export function requireOpenFileRow(view: NamespaceBatchView, file: File): OpenFileRow {
  const open = view.openFiles.get(file.id);
  assert(open !== undefined, `the file ${file.id} has a lease and no row of open files`);
  return open;
}

/** "blk_1073741825_1001" */
export function formatBlockWithStamp(block: BlockRow | undefined): string {
  return block === undefined ? 'null' : `blk_${idToText(block.id)}_${block.stamp}`;
}

/** "BP-...:blk_1073741825_1001" (ExtendedBlock.toString) */
export function formatExtendedBlock({ view }: NamespaceOpContext, block: LoggedBlock | undefined): string {
  if (block === undefined) return 'null';
  return `${view.identity?.blockPoolId ?? ''}:blk_${idToText(block.blockId)}_${block.stamp}`;
}

/** The names in FSNamesystem.RecoverLeaseOp, which are used in messages. */
export type LeaseRecoveryTrigger = 'CREATE_FILE' | 'APPEND_FILE' | 'TRUNCATE_FILE' | 'RECOVER_LEASE';

export function formatLeaseConflictMessage(
  operation: LeaseRecoveryTrigger,
  path: string,
  holder: string,
  machine: string,
  why: string,
): string {
  return `Failed to ${operation} ${path} for ${holder} on ${machine} because ${why}`;
}

/**
 * Refuses to open a file that is being written (FSNamesystem.recoverLeaseInternal without force). `expiredHolder` is
 * the holder whose soft limit has expired, according to the leader. The release of its lease was proposed before this
 * command, so if the file is still open, it is being recovered.
 */
export function checkFileNotOpenForWrite(
  { view, clientMachine: machine }: NamespaceOpContext,
  operation: LeaseRecoveryTrigger,
  file: File,
  path: string,
  holder: string,
  expiredHolder: string | undefined,
): Refusal | undefined {
  if ((file.flags & InodeFlag.UNDER_CONSTRUCTION) === 0) return undefined;
  const open = view.openFiles.get(file.id);
  const text = (why: string): string => formatLeaseConflictMessage(operation, path, holder, machine, why);
  if (open === undefined) {
    return failure('AlreadyBeingCreatedException', text('the file is under construction but no leases found.'));
  }
  if (open.holder === holder) {
    return failure('AlreadyBeingCreatedException', text(`${holder} is already the current lease holder.`));
  }
  if (open.holder === expiredHolder) {
    return failure('RecoveryInProgressException', text('lease recovery is in progress. Try again later.'));
  }
  const last = file.blockCount > 0 ? view.blocks.get(file.id, file.blockCount - 1) : undefined;
  if (last?.state === StoredBlockState.UNDER_RECOVERY) {
    return failure(
      'RecoveryInProgressException',
      text(`another recovery is in progress by ${open.holder} on ${open.clientMachine}`),
    );
  }
  return failure(
    'AlreadyBeingCreatedException',
    text(`this file lease is currently owned by ${open.holder} on ${open.clientMachine}`),
  );
}
