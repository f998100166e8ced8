import type { ModelNode } from './model-files.js';
import { type ModelPath, textOf } from './model-path.js';
import { type ModelPolicy, pathOfNode, verdictOf } from './model-policies.js';

/** The user for whom a command is carried out, from its header. */
export interface ModelCaller {
  readonly user: string;
  readonly groups: readonly string[];
  readonly superuser: boolean;
  /** The access policies in force, if there are any. */
  readonly policies?: readonly ModelPolicy[] | undefined;
}

const EXECUTE = 1;
export const WRITE = 2;
export const READ = 4;
const ALL = 7;
const STICKY = 0o1000;

/** Policies decide first. What they leave undecided needs the modes of the node and of all directories above it. */
export function may(caller: ModelCaller, node: ModelNode, access: number): boolean {
  const { policies, user, superuser } = caller;
  if (policies === undefined || superuser) return mayByMode(caller, node, access);
  const isOpen = (at?: ModelNode): boolean => at === undefined || (mayByMode(caller, at, EXECUTE) && isOpen(at.parent));
  return (
    verdictOf(policies, user, pathOfNode(node), access) ?? (isOpen(node.parent) && mayByMode(caller, node, access))
  );
}

function isDenied({ policies, user, superuser }: ModelCaller, path: string, access: number): boolean {
  return policies !== undefined && !superuser && verdictOf(policies, user, path, access) === false;
}

/** Returns true when a policy denies the caller to replace the entry at a path. */
export function isProtected(caller: ModelCaller, target: ModelPath): boolean {
  return target.last !== undefined && isDenied(caller, textOf(target), WRITE);
}

/** Returns true when a rename would take its source out of a denial. */
export function escapesDenial(caller: ModelCaller, source: ModelPath, target: ModelPath): boolean {
  const escapes = (access: number) =>
    isDenied(caller, textOf(source), access) && !isDenied(caller, textOf(target), access);
  return source.last !== undefined && [READ, WRITE].some(escapes);
}

/**
 * The POSIX rule: only the first class to which the caller belongs counts. Among the caller’s groups, it is enough that
 * one allows the access.
 */
function mayByMode(caller: ModelCaller, { owner, group, mode, list }: ModelNode, access: number): boolean {
  const allows = (bits: number): boolean => (bits & access) === access;
  if (caller.superuser) return true;
  if (owner === caller.user) return allows(mode >> 6);
  const mask = mode >> 3;
  const own = list?.named.get(`user:${caller.user}`);
  if (own !== undefined) return allows(own & mask);
  const groups = caller.groups.flatMap((name) => list?.named.get(`group:${name}`) ?? []);
  if (caller.groups.includes(group)) groups.push(list?.group ?? mask);
  return groups.length > 0 ? groups.some((bits) => allows(bits & mask)) : allows(mode);
}

/**
 * Returns true when the caller may traverse the existing directories of the path, and nothing before its last name is a
 * file.
 */
export function mayWalk(caller: ModelCaller, { above, last, isObstructed }: ModelPath): boolean {
  if (isObstructed) return false;
  if (caller.policies === undefined) return above.every((directory) => may(caller, directory, EXECUTE));
  return !isDenied(caller, pathOfNode(last?.children === undefined ? above.at(-1)! : last), EXECUTE);
}

/** Returns true when the caller may create entries in the last existing directory of the path. */
export function mayMake(caller: ModelCaller, { above }: ModelPath): boolean {
  return may(caller, above.at(-1)!, WRITE);
}

/** Returns true when the caller may remove the last name of the path from its directory. */
export function mayTake(caller: ModelCaller, { parent, last }: ModelPath): boolean {
  if (parent === undefined) return true;
  return may(caller, parent, WRITE) && (last === undefined || mayUnstick(caller, parent, last));
}

/** Returns true when the caller may delete everything below. Empty directories are not checked (FSDirDeleteOp). */
export function mayRemoveBelow(caller: ModelCaller, node: ModelNode | undefined): boolean {
  const { children } = node ?? {};
  if (node === undefined || children === undefined || caller.superuser) return true;
  if (children.size === 0) return caller.policies === undefined || !isDenied(caller, pathOfNode(node), EXECUTE);
  if (!may(caller, node, ALL)) return false;
  return [...children.values()].every((child) => mayUnstick(caller, node, child) && mayRemoveBelow(caller, child));
}

function mayUnstick({ user, superuser }: ModelCaller, parent: ModelNode, entry: ModelNode): boolean {
  return superuser || (parent.mode & STICKY) === 0 || parent.owner === user || entry.owner === user;
}

/** Returns true when the caller may change extended attributes of the user namespace. */
export function mayMark(caller: ModelCaller, node: ModelNode): boolean {
  const isSticky = node.children !== undefined && (node.mode & STICKY) !== 0;
  return isSticky ? caller.superuser || node.owner === caller.user : may(caller, node, WRITE);
}
