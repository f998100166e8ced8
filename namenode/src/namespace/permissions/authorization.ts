// How HDFS's checks become questions to an authorizer (RangerAccessControlEnforcer). Without one, nothing here runs.
import type { AccessRequest } from '@rfs/ranger/engine';
import { type Directory, type Inode, InodeKind, pathOf, RETAINED_ROOT_ID } from '../inodes/inode.js';
import type { Refusal } from '../refusal.js';
import type { Authorizer } from '../tree/authorizer.js';
import { joinPath } from '../tree/path.js';
import type { ResolvedPath } from '../tree/resolved-path.js';
import type { Tree } from '../tree/tree.js';
import { Access } from './access.js';
import type { Caller } from './caller.js';
import { type Decision, verdictFor } from './decisions.js';
import { denied, permissionDenied } from './modes.js';

/** An inode that is checked. */
export interface Subject {
  readonly inode: Inode;
  readonly path: string;
  /** The path of the call. */
  readonly resource: string;
  /** The directories that the call passes through, from the root on. */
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

/** An inode that a scan has found. */
export function subjectOf(inode: Inode, path = pathOf(inode)): Subject {
  const dirs: Directory[] = [];
  for (let at = inode.parent; at !== null && at.id !== RETAINED_ROOT_ID; at = at.parent) dirs.push(at);
  return { inode, path, resource: path, dirs: dirs.reverse() };
}

/**
 * The check with which every call begins. It asks for `execute` on one directory: the path itself, or the nearest one above
 * it. What is undecided is allowed. The modes on the way count only for a later check that falls back to them.
 */
export function authorizeTraversal(tree: Tree, caller: Caller, path: ResolvedPath): Outcome | undefined {
  const { last, dirs } = path;
  const isDirectory = last?.kind === InodeKind.DIRECTORY;
  const directory = isDirectory ? last : (dirs[dirs.length - 1] as Directory);
  const text = isDirectory ? path.text : joinPath(path.components, dirs.length - 1);
  return denialAt(tree, caller, directory, text, Access.EXECUTE, path.text);
}

/** Asks for one access, and falls back to modes and ACLs if that is undecided. */
export function authorize(tree: Tree, caller: Caller, subject: Subject, access: Access): Outcome {
  const { inode, path, resource } = subject;
  const request = requestFor(tree, caller, inode, path, access);
  const verdict = verdictFor(tree.authorizer as Authorizer, request);
  let refusal: Refusal | undefined;
  if (verdict === undefined) refusal = checkFallback(tree, caller, subject, access);
  else if (!verdict.allowed) refusal = permissionDenied(caller.user, access, resource);
  return { request, resource, allowed: refusal === undefined, verdict, refusal };
}

/**
 * Policies follow names. So unlike in Ranger, an entry may not get a path at which its denial of `read` or `write` no longer
 * applies. What is below it is not looked at.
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

/** Undefined unless the authorizer itself denies the access. Modes and ACLs are not asked. */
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

/** HDFS's own check, including the directories on the way. */
export function checkFallback(tree: Tree, caller: Caller, subject: Subject, access: Access): Refusal | undefined {
  const { inode, path, resource, dirs } = subject;
  if (!tree.authorizer?.fallsBack) return permissionDenied(caller.user, access, resource);
  const closed = firstClosed(tree, caller, dirs);
  if (closed !== undefined) return denied(tree.names, caller, closed, pathOf(closed), Access.EXECUTE);
  return caller.mayByMode(inode, access, tree) ? undefined : denied(tree.names, caller, inode, path, access);
}

/** The first directory whose mode or ACL does not let the caller pass. */
export function firstClosed(tree: Tree, caller: Caller, dirs: readonly Directory[]): Directory | undefined {
  return dirs.find((directory) => !caller.mayByMode(directory, Access.EXECUTE, tree));
}

/** Passes an outcome on for the audit log, and returns its refusal. */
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
