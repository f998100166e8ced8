import { type Failure, isFailure } from '@rfs/base/failure';
import type { AclEntry } from '@rfs/protocol/attributes';
import { type ExceptionCode, failure } from '@rfs/protocol/exceptions';
import type { Caller } from '../permissions/caller.js';
import { PathResolutionMode, resolvePath } from '../permissions/resolve.js';
import { aclOf } from '../tree/attributes.js';
import type { InodeTree } from '../tree/tree.js';

/** The owner, group and access control list of an inode (AclStatus). */
export interface AclStatus {
  readonly owner: string;
  readonly group: string;
  readonly mode: number;
  /** The entries that are not in the mode. If there are access entries, the group bits of the mode are the mask. */
  readonly entries: readonly AclEntry[];
}

/** FSDirAclOp.getAclStatus */
export function getAclStatus(tree: InodeTree, caller: Caller, path: string): AclStatus | Failure<ExceptionCode> {
  const resolved = resolvePath(tree, caller, path, PathResolutionMode.USE);
  if (isFailure(resolved)) return resolved;
  const { last } = resolved;
  if (last === undefined) return failure('FileNotFoundException', `cannot find ${resolved.text}`);
  const { names } = tree;
  const { entries } = aclOf(tree, last);
  return { owner: names.text(last.owner), group: names.text(last.group), mode: last.mode, entries };
}
