// Translates HDFS's permission checks into authorizer requests (RangerAccessControlEnforcer). Unused without an
// authorizer.
import type { AccessRequest } from '../../policy-engine/index.js';
import { type Directory, type Inode, InodeKind, pathOf } from '../inodes/inode.js';
import type { Refusal } from '../refusal.js';
import type { Authorizer } from '../tree/authorizer.js';
import { joinPath } from '../tree/path.js';
import type { ResolvedPath } from '../tree/resolved-path.js';
import type { Tree } from '../tree/tree.js';
import { Access } from './access.js';
import type { Caller } from './caller.js';
import { type Decision, stagingDenial, verdictFor } from './decisions.js';
import { denied, permissionDenied } from './modes.js';

/** An inode that is checked. */
export interface Subject {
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
export interface Outcome extends Decision {
  readonly refusal: Refusal | undefined;
}

/** The inode with the first `depth` components of a call's path. */
export function subjectIn(path: ResolvedPath, depth: number, inode: Inode): Subject {
  const text = depth === path.depth ? path.text : joinPath(path.components, depth);
  return { inode, path: text, resource: path.text, dirs: path.dirs };
}

/**
 * The check with which every call begins. It requests `execute` on one inode: the path itself, or for a file or a
 * missing path the nearest directory above it. Returns the denial, if there is one. Without the fallback, a policy must
 * allow the request. With the fallback, an undecided request is allowed, and the modes of the ancestors count only for
 * a later check that falls back to them.
 */
export function authorizeTraversal(tree: Tree, caller: Caller, path: ResolvedPath): Outcome | undefined {
  const outcome = traversalOutcome(tree, caller, path);
  return outcome.allowed ? undefined : outcome;
}

/** Like `authorizeTraversal`, but also returns the outcome if access is allowed. */
export function traversalOutcome(tree: Tree, caller: Caller, path: ResolvedPath): Outcome {
  const { last, dirs, text: resource } = path;
  const authorizer = tree.authorizer as Authorizer;
  const isAboutAncestor = last === undefined || last.kind === InodeKind.FILE;
  const request = isAboutAncestor
    ? requestFor(tree, caller, dirs.at(-1) as Directory, joinPath(path.components, dirs.length - 1), Access.EXECUTE)
    : requestFor(tree, caller, last, resource, Access.EXECUTE);
  // The name of a part contains its MD5, so a lookup in another user's upload would confirm a guess of the content.
  const staged = isAboutAncestor ? stagingDenial(request) : undefined;
  const verdict = staged ?? verdictFor(authorizer, request);
  const allowed = verdict?.allowed ?? authorizer.fallsBack;
  // The caller may have given only an inode id, so the message must not name the part.
  const refusal = allowed ? undefined : permissionDenied(caller.user, Access.EXECUTE, staged ? request.path : resource);
  return { request, resource, allowed, verdict, refusal };
}

/**
 * Requests one access, and falls back to modes and ACLs if that is undecided.
 * @param decide `policyVerdictFor` for a check that exposes no staged data
 */
export function authorize(tree: Tree, caller: Caller, subject: Subject, access: Access, decide = verdictFor): Outcome {
  const { inode, path, resource } = subject;
  const request = requestFor(tree, caller, inode, path, access);
  const verdict = decide(tree.authorizer as Authorizer, request);
  let refusal: Refusal | undefined;
  if (verdict === undefined) refusal = checkFallback(tree, caller, subject, access);
  else if (!verdict.allowed) refusal = permissionDenied(caller.user, access, resource);
  return { request, resource, allowed: refusal === undefined, verdict, refusal };
}

/**
 * Policies match paths. Unlike in Ranger, an entry may therefore not be renamed to a path at which its denial of `read`
 * or `write` no longer applies. Its descendants are not checked.
 */
export function checkKeepsDenials(
  tree: Tree,
  caller: Caller,
  inode: Inode | undefined,
  source: string,
  destination: ResolvedPath,
): Refusal | undefined {
  if (tree.authorizer === undefined || caller.superuser || inode === undefined) return undefined;
  for (const access of [Access.READ, Access.WRITE]) {
    const denial = denialAt(tree, caller, inode, source, access);
    if (denial && !denialAt(tree, caller, inode, destination.text, access)) return enforce(caller, denial);
  }
  return undefined;
}

/**
 * Unlike in Ranger, a denial of `write` on an entry also refuses a rename over it. S3 and Flight overwrite a file in
 * that way, where other clients need `write` on the file.
 */
export function checkMayReplace(tree: Tree, caller: Caller, { last, text }: ResolvedPath): Refusal | undefined {
  if (tree.authorizer === undefined || caller.superuser || last === undefined) return undefined;
  return enforce(caller, denialAt(tree, caller, last, text, Access.WRITE));
}

/** Returns the denial if the authorizer itself denies the access. Modes and ACLs are not consulted. */
export function denialAt(
  tree: Tree,
  caller: Caller,
  inode: Inode,
  path: string,
  access: Access,
  resource = path,
): Outcome | undefined {
  const request = requestFor(tree, caller, inode, path, access);
  const verdict = verdictFor(tree.authorizer as Authorizer, request);
  if (verdict?.allowed !== false) return undefined;
  return { request, resource, allowed: false, verdict, refusal: permissionDenied(caller.user, access, resource) };
}

/** HDFS's own check, including traversal of the ancestors. */
export function checkFallback(tree: Tree, caller: Caller, subject: Subject, access: Access): Refusal | undefined {
  const { inode, path, resource, dirs } = subject;
  if (!tree.authorizer?.fallsBack) return permissionDenied(caller.user, access, resource);
  const closed = firstClosed(tree, caller, dirs);
  if (closed !== undefined) return denied(tree.names, caller, closed, pathOf(closed), Access.EXECUTE);
  return caller.mayByMode(inode, access, tree) ? undefined : denied(tree.names, caller, inode, path, access);
}

/** The first directory whose mode or ACL denies traversal to the caller. */
export function firstClosed(tree: Tree, caller: Caller, dirs: readonly Directory[]): Directory | undefined {
  return dirs.find((directory) => !caller.mayByMode(directory, Access.EXECUTE, tree));
}

/** Records an outcome for the audit log, and returns its refusal. */
export function enforce({ call }: Caller, outcome: Outcome | undefined): Refusal | undefined {
  if (outcome !== undefined) call.observe?.(outcome);
  return outcome?.refusal;
}

function requestFor(
  tree: Tree,
  { user, groups, call }: Caller,
  inode: Inode,
  path: string,
  access: Access,
): AccessRequest {
  const [owner, isFile] = [tree.names.text(inode.owner), inode.kind === InodeKind.FILE];
  return { user, groups, address: call.address, timeMs: call.nowMs(), path, owner, isFile, access };
}
