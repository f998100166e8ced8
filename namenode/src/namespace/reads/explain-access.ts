import { isFailure } from '@rfs/base/failure';
import { type Directory, type Inode, InodeKind, pathOf } from '../inodes/inode.js';
import { Access } from '../permissions/access.js';
import {
  type AuthorizationOutcome,
  authorize,
  findUntraversableDirectory,
  inodeToAuthorizeAt,
  traversalAuthorizationOutcome,
} from '../permissions/authorization.js';
import { type Caller, INTERNAL_CALLER } from '../permissions/caller.js';
import { formatOwnerGroupMode } from '../permissions/modes.js';
import { checkSticky } from '../permissions/permissions.js';
import { PathResolutionMode, resolvePath } from '../permissions/resolve.js';
import type { Refusal } from '../refusal.js';
import type { ResolvedPath } from '../tree/resolved-path.js';
import type { InodeTree } from '../tree/tree.js';
import { formatInodeAcl } from './xattrs.js';

/** Whether an action is allowed, and which mechanism decides that. */
interface Reply {
  readonly allowed: boolean;
  readonly by: 'superuser' | 'policy' | 'no policy' | 'acl' | 'mode';
  /** A human-readable reason: the policy, or the inode with its mode and its ACL. */
  readonly reason: string;
}

export interface ExplainedAccess extends Reply {
  readonly action: string;
}

/** An action, and the check that it needs: an access to the inode with the first `depth` components. */
type Check = readonly [action: string, inode: Inode, depth: number, access: Access];

/**
 * Explains what a caller may do at a path. If the caller cannot traverse to the path, the result does not reveal what
 * is there.
 */
export function explainAccess(tree: InodeTree, caller: Caller, text: string): ExplainedAccess[] | Refusal {
  const path = resolvePath(tree, INTERNAL_CALLER, text, PathResolutionMode.USE_LINK);
  if (isFailure(path)) {
    const own = resolvePath(tree, caller, text, PathResolutionMode.USE_LINK);
    return isFailure(own) ? own : path;
  }
  const reach = { action: 'reach', ...explainTraversal(tree, caller, path) };
  if (!reach.allowed) return [reach];
  return [reach, ...checksAt(path).map((check) => ({ action: check[0], ...explainCheck(tree, caller, path, check) }))];
}

function checksAt({ last, dirs, depth, parent }: ResolvedPath): Check[] {
  if (last === undefined) return [['create', dirs.at(-1) as Directory, dirs.length - 1, Access.WRITE]];
  const isDirectory = last.kind === InodeKind.DIRECTORY;
  const checks: Check[] = [
    isDirectory ? ['list', last, depth, Access.READ_EXECUTE] : ['read', last, depth, Access.READ],
    [isDirectory ? 'create inside' : 'write', last, depth, Access.WRITE],
  ];
  return parent === undefined ? checks : [...checks, ['remove', parent, depth - 1, Access.WRITE]];
}

const SUPERUSER: Reply = { allowed: true, by: 'superuser', reason: 'permission checks do not apply to a superuser' };

function explainTraversal(tree: InodeTree, caller: Caller, path: ResolvedPath): Reply {
  if (caller.superuser) return SUPERUSER;
  if (tree.authorizer !== undefined) {
    const outcome = traversalAuthorizationOutcome(tree, caller, path);
    if (!outcome.allowed || !tree.authorizer.fallsBack) return byPolicy(outcome);
    return { allowed: true, by: 'no policy', reason: 'no policy denies execute' };
  }
  const closed = findUntraversableDirectory(tree, caller, path.dirs);
  if (closed !== undefined) return byMode(tree, closed, false);
  return { allowed: true, by: 'mode', reason: 'all ancestor directories can be traversed' };
}

function explainCheck(
  tree: InodeTree,
  caller: Caller,
  path: ResolvedPath,
  [action, inode, depth, access]: Check,
): Reply {
  if (caller.superuser) return SUPERUSER;
  if (action === 'remove' && checkSticky(tree.names, caller, inode, path.last as Inode, path.text) !== undefined) {
    return { allowed: false, by: 'mode', reason: `the sticky bit of ${path.parentText}` };
  }
  if (tree.authorizer !== undefined) {
    const outcome = authorize(tree, caller, inodeToAuthorizeAt(path, depth, inode), access);
    if (outcome.verdict !== undefined || !tree.authorizer.fallsBack) return byPolicy(outcome);
  }
  const closed = findUntraversableDirectory(tree, caller, path.dirs);
  return byMode(tree, closed ?? inode, closed === undefined && caller.mayByMode(inode, access, tree));
}

function byPolicy({ allowed, verdict, request }: AuthorizationOutcome): Reply {
  if (verdict === undefined)
    return { allowed, by: 'no policy', reason: 'no policy allows it, and the fallback to modes is disabled' };
  const { policyId, policyName } = verdict;
  const policy = policyId < 0 ? policyName : `policy ${policyId} "${policyName}"`;
  return { allowed, by: 'policy', reason: `${policy}, on ${request.path}` };
}

function byMode(tree: InodeTree, inode: Inode, allowed: boolean): Reply {
  const mode = `${pathOf(inode)}, ${formatOwnerGroupMode(tree.names, inode)}`;
  const acl = formatInodeAcl(tree, inode);
  if (acl === null || acl.startsWith('default:')) return { allowed, by: 'mode', reason: `the mode of ${mode}` };
  return { allowed, by: 'acl', reason: `the ACL of ${mode} with ${acl}` };
}
