import { failure } from '@rfs/protocol/exceptions';
import { type File, InodeKind } from '../inodes/inode.js';
import type { Caller } from '../permissions/caller.js';
import type { Refusal } from '../refusal.js';
import type { ResolvedPath } from '../tree/resolved-path.js';
import type { InodeTree } from '../tree/tree.js';
import type { OpenFileLeaseIndex } from './leases.js';
import { openFileRow } from './open-file-row.js';

/**
 * True for the user who has opened the file, for its owner and for superusers. HDFS checks only the client name, which
 * is not secret, so in HDFS any user can get block tokens for an open file.
 */
export function mayUseLease(tree: InodeTree, caller: Caller, file: File): boolean {
  return caller.superuser || caller.owns(file, tree.names) || openFileRow(tree, file.id)?.user === caller.user;
}

/** The open file at the path, if `holder` is writing it for the caller (FSNamesystem.checkLease). */
export function resolveLeasedFile(
  { tree, leases }: { readonly tree: InodeTree; readonly leases: OpenFileLeaseIndex },
  caller: Caller,
  path: ResolvedPath,
  holder: string,
  fileId: number,
): File | Refusal {
  const { last } = path;
  const owner = last?.kind === InodeKind.FILE && last.underConstruction ? leases.holderOf(last.id) : undefined;
  const isForeign = owner !== undefined && !mayUseLease(tree, caller, last as File);
  if (owner === holder && !isForeign) return last as File;
  const where = `${path.text} (inode ${fileId}) ${leases.describe(holder)}`;
  if (owner !== undefined) {
    const shown = isForeign ? 'another user' : owner;
    return failure('LeaseExpiredException', `Client (=${holder}) is not the lease owner (=${shown}: ${where}`);
  }
  if (last === undefined) return failure('FileNotFoundException', `File does not exist: ${where}`);
  if (last.kind !== InodeKind.FILE) return failure('LeaseExpiredException', `INode is not a regular file: ${where}`);
  return failure('LeaseExpiredException', `File is not open for writing: ${where}`);
}
