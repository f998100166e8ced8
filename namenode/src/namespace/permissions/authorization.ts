// Translates HDFS's permission checks into authorizer requests (RangerAccessControlEnforcer). Unused without an
// authorizer.
import type { AccessRequest } from '../../policy-engine/index.js';
import { type Directory, type Inode, InodeKind, pathOf } from '../inodes/inode.js';
import type { Refusal } from '../refusal.js';
import type { Authorizer } from '../tree/authorizer.js';
import { joinPath } from '../tree/path.js';
import type { ResolvedPath } from '../tree/resolved-path.js';
import type { InodeTree } from '../tree/tree.js';
import { Access } from './access.js';
import { type AccessDecision, accessVerdictFor, denyOthersStagedFiles } from './access-decisions.js';
import type { Caller } from './caller.js';
import { modeOrAclRefusal, permissionDenied } from './modes.js';

/** An inode that is checked. */
export interface InodeToAuthorize {
  readonly inode: Inode;
  readonly path: string;
  /** The path of the call. */
  readonly resource: string;
  /**
   * The directories that the call traverses, from the root down. Those whose modes are known to allow traversal may be
   * omitted.
   */
  readonly dirs: readonly Directory[];
}

/** A decision, with the refusal that the caller gets. */
export interface AuthorizationOutcome extends AccessDecision {
  readonly refusal: Refusal | undefined;
}

/** The inode with the first `depth` components of a call's path. */
export function inodeToAuthorizeAt(path: ResolvedPath, depth: number, inode: Inode): InodeToAuthorize {
  const text = depth === path.depth ? path.text : joinPath(path.components, depth);
  return { inode, path: text, resource: path.text, dirs: path.dirs };
}

/**
 * The check with which every call begins. It requests `execute` on one inode: the path itself, or for a file or a
 * missing path the nearest directory above it. Returns the denial, if there is one. Without the fallback, a policy must
 * allow the request. With the fallback, an undecided request is allowed, and the modes of the ancestors count only for
 * a later check that falls back to them.
 */
export function authorizeTraversal(
  tree: InodeTree,
  caller: Caller,
  path: ResolvedPath,
): AuthorizationOutcome | undefined {
  const outcome = traversalAuthorizationOutcome(tree, caller, path);
  return outcome.allowed ? undefined : outcome;
}

/** Like `authorizeTraversal`, but also returns the outcome if access is allowed. */
export function traversalAuthorizationOutcome(
  tree: InodeTree,
  caller: Caller,
  path: ResolvedPath,
): AuthorizationOutcome {
  const { last, dirs, text: resource } = path;
  const authorizer = tree.authorizer as Authorizer;
  const isAboutAncestor = last === undefined || last.kind === InodeKind.FILE;
  const request = isAboutAncestor
    ? requestFor(tree, caller, dirs.at(-1) as Directory, joinPath(path.components, dirs.length - 1), Access.EXECUTE)
    : requestFor(tree, caller, last, resource, Access.EXECUTE);
  // The name of a part contains its MD5, so a lookup in another user's upload would confirm a guess of the content.
  const staged = isAboutAncestor ? denyOthersStagedFiles(request) : undefined;
  const verdict = staged ?? accessVerdictFor(authorizer, request);
  const allowed = verdict?.allowed ?? authorizer.fallsBack;
  // The caller may have given only an inode id, so the message must not name the part.
  const refusal = allowed ? undefined : permissionDenied(caller.user, Access.EXECUTE, staged ? request.path : resource);
  return { request, resource, allowed, verdict, refusal };
}

/**
 * Requests one access, and falls back to modes and ACLs if that is undecided.
 * @param decide `policyVerdictFor` for a check that exposes no staged data
 */
export function authorize(
  tree: InodeTree,
  caller: Caller,
  subject: InodeToAuthorize,
  access: Access,
  decide = accessVerdictFor,
): AuthorizationOutcome {
  const { inode, path, resource } = subject;
  const request = requestFor(tree, caller, inode, path, access);
  const verdict = decide(tree.authorizer as Authorizer, request);
  let refusal: Refusal | undefined;
  if (verdict === undefined) refusal = checkModeAndAclFallback(tree, caller, subject, access);
  else if (!verdict.allowed) refusal = permissionDenied(caller.user, access, resource);
  return { request, resource, allowed: refusal === undefined, verdict, refusal };
}

/**
 * Policies match paths. Unlike in Ranger, an entry may therefore not be renamed to a path at which its denial of `read`
 * or `write` no longer applies. Its descendants are not checked.
 */
export function checkRenameKeepsDenyPolicies(
  tree: InodeTree,
  caller: Caller,
  inode: Inode | undefined,
  source: string,
  destination: ResolvedPath,
): Refusal | undefined {
  if (tree.authorizer === undefined || caller.superuser || inode === undefined) return undefined;
  for (const access of [Access.READ, Access.WRITE]) {
    const denial = findAuthorizerDenial(tree, caller, inode, source, access);
    if (denial && !findAuthorizerDenial(tree, caller, inode, destination.text, access))
      return auditAndEnforceAccess(caller, denial);
  }
  return undefined;
}

/**
 * Unlike in Ranger, a denial of `write` on an entry also refuses a rename over it. S3 and Flight overwrite a file in
 * that way, where other clients need `write` on the file.
 */
export function checkRenameMayOverwrite(
  tree: InodeTree,
  caller: Caller,
  { last, text }: ResolvedPath,
): Refusal | undefined {
  if (tree.authorizer === undefined || caller.superuser || last === undefined) return undefined;
  return auditAndEnforceAccess(caller, findAuthorizerDenial(tree, caller, last, text, Access.WRITE));
}

/** Returns the denial if the authorizer itself denies the access. Modes and ACLs are not consulted. */
export function findAuthorizerDenial(
  tree: InodeTree,
  caller: Caller,
  inode: Inode,
  path: string,
  access: Access,
  resource = path,
): AuthorizationOutcome | undefined {
  const request = requestFor(tree, caller, inode, path, access);
  const verdict = accessVerdictFor(tree.authorizer as Authorizer, request);
  if (verdict?.allowed !== false) return undefined;
  return { request, resource, allowed: false, verdict, refusal: permissionDenied(caller.user, access, resource) };
}

/** HDFS's own check, including traversal of the ancestors. */
export function checkModeAndAclFallback(
  tree: InodeTree,
  caller: Caller,
  subject: InodeToAuthorize,
  access: Access,
): Refusal | undefined {
  const { inode, path, resource, dirs } = subject;
  if (!tree.authorizer?.fallsBack) return permissionDenied(caller.user, access, resource);
  const closed = findUntraversableDirectory(tree, caller, dirs);
  if (closed !== undefined) return modeOrAclRefusal(tree.names, caller, closed, pathOf(closed), Access.EXECUTE);
  return caller.mayByMode(inode, access, tree) ? undefined : modeOrAclRefusal(tree.names, caller, inode, path, access);
}

/** The first directory whose mode or ACL denies traversal to the caller. */
export function findUntraversableDirectory(
  tree: InodeTree,
  caller: Caller,
  dirs: readonly Directory[],
): Directory | undefined {
  return dirs.find((directory) => !caller.mayByMode(directory, Access.EXECUTE, tree));
}

/** Records an outcome for the audit log, and returns its refusal. */
export function auditAndEnforceAccess(
  { call }: Caller,
  outcome: AuthorizationOutcome | undefined,
): Refusal | undefined {
  if (outcome !== undefined) call.observe?.(outcome);
  return outcome?.refusal;
}

function requestFor(
  tree: InodeTree,
  { user, groups, call }: Caller,
  inode: Inode,
  path: string,
  access: Access,
): AccessRequest {
  const [owner, isFile] = [tree.names.text(inode.owner), inode.kind === InodeKind.FILE];
  return { user, groups, address: call.address, timeMs: call.nowMs(), path, owner, isFile, access };
}
