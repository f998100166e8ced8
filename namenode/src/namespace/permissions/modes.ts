import { failure } from '@rfs/protocol/exceptions';
import { type Inode, InodeKind, STICKY_BIT } from '../inodes/inode.js';
import type { Refusal } from '../refusal.js';
import type { StringTable } from '../rows/string-table.js';
import { ACCESS_SYMBOLS, type Access } from './access.js';
import type { Caller } from './caller.js';

const ACCESS_NAMES = ['NONE', 'EXECUTE', 'WRITE', 'WRITE_EXECUTE', 'READ', 'READ_EXECUTE', 'READ_WRITE', 'ALL'];

/** The refusal of an access. A refusal by an authorizer has no `detail`. */
export function permissionDenied(user: string, access: number, path: string, detail = ''): Refusal {
  return failure(
    'AccessControlException',
    `Permission denied: user=${user}, access=${ACCESS_NAMES[access]}, inode="${path}"${detail}`,
  );
}

/** The refusal by a mode or an ACL (FSPermissionChecker.toAccessControlString). */
export function modeOrAclRefusal(
  names: StringTable,
  caller: Caller,
  inode: Inode,
  path: string,
  access: Access,
): Refusal {
  return permissionDenied(caller.user, access, path, `:${formatOwnerGroupMode(names, inode)}`);
}

/** "owner:group:drwxr-xr-x" */
export function formatOwnerGroupMode(names: StringTable, inode: Inode): string {
  const kind = inode.kind === InodeKind.DIRECTORY ? 'd' : '-';
  return `${names.text(inode.owner)}:${names.text(inode.group)}:${kind}${formatPermissionMode(inode.mode)}`;
}

/** FsPermission.toString: nine letters. In a sticky directory the last one is t or T. */
export function formatPermissionMode(mode: number): string {
  const text = `${ACCESS_SYMBOLS[(mode >> 6) & 7]}${ACCESS_SYMBOLS[(mode >> 3) & 7]}${ACCESS_SYMBOLS[mode & 7]}`;
  if ((mode & STICKY_BIT) === 0) return text;
  return text.slice(0, 8) + ((mode & 1) !== 0 ? 't' : 'T');
}
