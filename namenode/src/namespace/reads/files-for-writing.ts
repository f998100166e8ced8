import { type Failure, isFailure } from '@rfs/base/failure';
import type { Redundancy } from '@rfs/protocol/erasure-coding';
import type { ExceptionCode } from '@rfs/protocol/exceptions';
import type { StorageRef } from '../block-events/events.js';
import { type File, InodeKind } from '../inodes/inode.js';
import { storagePolicyOf } from '../inodes/storage-policies.js';
import { mayUseLease, resolveLeasedFile } from '../leases/leased-file.js';
import type { OpenFileLeaseIndex } from '../leases/leases.js';
import { openFileRow } from '../leases/open-file-row.js';
import { Access } from '../permissions/access.js';
import type { Caller } from '../permissions/caller.js';
import { checkTraverse, mayAccess } from '../permissions/permissions.js';
import { resolveFile } from '../permissions/resolve.js';
import { type BlockRow, StoredBlockState } from '../rows/records.js';
import { blockFromEnd } from '../tree/last-blocks.js';
import { resolvedPathOf } from '../tree/resolved-path.js';
import type { InodeTree } from '../tree/tree.js';

/**
 * The facts that the leader checks before it proposes a change of a file's blocks. They are checked again when the
 * command is applied.
 */
export interface FileForWriting {
  readonly id: number;
  readonly redundancy: Redundancy;
  readonly blockSizeBytes: number;
  readonly storagePolicy: number;
  /** The client that writes the file; empty for a closed file. */
  readonly holder: string;
  /** The host from which the file was opened; empty for a closed file. */
  readonly clientMachine: string;
  readonly last: BlockRow | undefined;
  /** The block before the last one. */
  readonly before: BlockRow | undefined;
  /** The storages in the log for the last block while it is being written. */
  readonly expected: readonly StorageRef[];
}

/**
 * The file at a path, or with an id if that is not 0. Undefined when there is no such file. Then the operation itself
 * refuses the call with its own message.
 */
export function getFileForWriting(
  tree: InodeTree,
  caller: Caller,
  path: string,
  fileId: number,
): FileForWriting | undefined | Failure<ExceptionCode> {
  const resolved = resolveFile(tree, caller, path, fileId);
  if (isFailure(resolved)) return resolved;
  const file = resolved.last;
  return file?.kind === InodeKind.FILE ? forWriting(tree, file) : undefined;
}

/** The file whose lease has expired. It may have been deleted since, and may be retained. */
export function getFileForRecovery(tree: InodeTree, fileId: number): FileForWriting | undefined {
  const file = tree.byIdOrRetained(fileId);
  return file?.kind === InodeKind.FILE ? forWriting(tree, file) : undefined;
}

/** The file that `holder` is writing. Refused for other clients, and when the file is no longer open. */
export function getFileOfLeaseHolder(
  { tree, leases }: { readonly tree: InodeTree; readonly leases: OpenFileLeaseIndex },
  caller: Caller,
  path: string,
  fileId: number,
  holder: string,
): FileForWriting | Failure<ExceptionCode> {
  const resolved = resolveFile(tree, caller, path, fileId);
  if (isFailure(resolved)) return resolved;
  const file = resolveLeasedFile({ tree, leases }, caller, resolved, holder, fileId);
  return isFailure(file) ? file : forWriting(tree, file);
}

/** True when the caller may read the file with this id, or is writing it. */
export function mayAccessFileBlocks(tree: InodeTree, caller: Caller, fileId: number): boolean {
  if (caller.superuser) return true;
  const file = tree.byId(fileId);
  if (file?.kind !== InodeKind.FILE) return false;
  if (file.underConstruction && mayUseLease(tree, caller, file)) return true;
  const isReachable = checkTraverse(tree, caller.unaudited(), resolvedPathOf(file)) === undefined;
  return isReachable && mayAccess(tree, caller, file, Access.READ);
}

/** True if the block is the one that the user is writing in this file. An open file from Apache HDFS has no known user. */
export function isWritingBlock(tree: InodeTree, user: string, fileId: number, blockId: number): boolean {
  const file = tree.byIdOrRetained(fileId);
  if (file?.kind !== InodeKind.FILE || !file.underConstruction) return false;
  const last = blockFromEnd(tree, file, 1);
  const writer = openFileRow(tree, fileId)?.user;
  return (
    last?.id === blockId && last.state === StoredBlockState.UNDER_CONSTRUCTION && (writer === user || writer === '')
  );
}

function forWriting(tree: InodeTree, file: File): FileForWriting {
  const open = file.underConstruction ? openFileRow(tree, file.id) : undefined;
  return {
    id: file.id,
    redundancy: file.redundancy,
    blockSizeBytes: file.blockSizeBytes,
    storagePolicy: storagePolicyOf(file),
    holder: open?.holder ?? '',
    clientMachine: open?.clientMachine ?? '',
    last: blockFromEnd(tree, file, 1),
    before: blockFromEnd(tree, file, 2),
    expected: (open?.expected ?? []).map((number) => tree.names.storage(number)),
  };
}

/** The penultimate block of the file at a path, or of the file with this id if `fileId` is not 0. */
export function getPenultimateBlock(
  tree: InodeTree,
  caller: Caller,
  path: string,
  fileId: number,
): BlockRow | undefined {
  const resolved = resolveFile(tree, caller, path, fileId);
  if (isFailure(resolved) || resolved.last?.kind !== InodeKind.FILE) return undefined;
  return blockFromEnd(tree, resolved.last, 2);
}
