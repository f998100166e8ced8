import type { Failure } from '@rfs/base/failure';
import { ROOT_INODE_ID } from '@rfs/base/ids';
import { type ExceptionCode, failure } from '@rfs/protocol/exceptions';
import { pathOf } from '../inodes/inode.js';
import type { InodeTree } from './tree.js';

/** HdfsConstants.MAX_PATH_LENGTH, in UTF-16 units like in Java. */
export const MAX_PATH_LENGTH = 8000;
/** HdfsConstants.MAX_PATH_DEPTH. */
export const MAX_PATH_DEPTH = 1000;

const SLASH = 0x2f;
const DOT = 0x2e;
const RESERVED = '.reserved';
const INODES = '.inodes';
const RAW = 'raw';

/** An invalid path. The text starts with the words that Java's InvalidPathException adds. */
export function invalidPathRefusal(what: string): Failure<'InvalidPathException'> {
  return failure('InvalidPathException', `Invalid path name ${what}`);
}

/**
 * Whether a new path is valid: absolute, without the components "." and "..", without ":" and without empty components
 * (DFSUtilClient.isValidName).
 */
export function isValidPathName(path: string): boolean {
  if (!path.startsWith('/')) return false;
  if (path.indexOf(':') < 0 && path.indexOf('/.') < 0 && path.indexOf('//') < 0) return true;
  const components = path.split('/');
  for (let i = 0; i < components.length; i++) {
    const component = components[i] as string;
    if (component === '.' || component.includes(':')) return false;
    if (component === '..') {
      if (components.length > 4 && components[1] === RESERVED && components[2] === INODES) continue;
      return false;
    }
    if (component === '' && i !== 0 && i !== components.length - 1) return false;
  }
  return true;
}

/**
 * Whether a name is valid as one component of a new path. The name must not contain a slash; the other rules are those
 * of `isValidPathName`.
 */
export function isValidPathComponent(name: string): boolean {
  return name !== '.' && name !== '..' && !name.includes(':');
}

/** Refuses a path that is too long or too deep, before anything else is done (NameNodeRpcServer.checkPathLength). */
export function checkPathLength(path: string, what: string): Failure<ExceptionCode> | undefined {
  // PERF: a path with fewer characters than the allowed number of levels is not searched for slashes.
  if (path.length <= MAX_PATH_DEPTH) return undefined;
  if (path.length <= MAX_PATH_LENGTH && depthOf(path) <= MAX_PATH_DEPTH) return undefined;
  return failure(
    'IOException',
    `${what}: Pathname too long.  Limit ${MAX_PATH_LENGTH} characters, ${MAX_PATH_DEPTH} levels.`,
  );
}

/** The names of a path's components, starting below the root. The root has none. */
export function splitPath(path: string): string[] {
  const components: string[] = [];
  let start = 1;
  for (let at = path.indexOf('/', 1); at >= 0; at = path.indexOf('/', start)) {
    if (at > start) components.push(path.substring(start, at));
    start = at + 1;
  }
  if (start < path.length) components.push(path.substring(start));
  return components;
}

export function joinPath(components: readonly string[], count = components.length): string {
  if (count <= 0) return '/';
  let path = '';
  for (let i = 0; i < count; i++) path += `/${components[i]}`;
  return path;
}

/** The path of a snapshot, such as `/a/.snapshot/s`, from the path of its directory. */
export function snapshotPathOf(directory: string, name: string): string {
  return `${directory.replace(/\/$/, '')}/.snapshot/${name}`;
}

/** Returns false for a path that cannot lead to `/.reserved`, without splitting it. */
export function mayBeReservedPath(path: string): boolean {
  let first = 0;
  while (path.charCodeAt(first) === SLASH) first++;
  return path.charCodeAt(first) === DOT;
}

/** True for the path `/.reserved` itself. */
export function isReservedRoot(components: readonly string[]): boolean {
  return components.length === 1 && components[0] === RESERVED;
}

export function hasReservedPrefix(components: readonly string[]): boolean {
  return components[0] === RESERVED;
}

export function hasReservedInodesPrefix(components: readonly string[]): boolean {
  return components[0] === RESERVED && components[1] === INODES;
}

export function hasReservedRawPrefix(components: readonly string[]): boolean {
  return components[0] === RESERVED && components[1] === RAW;
}

/** True for a path below `/.reserved/raw`, as the client gave it. */
export function isReservedRawPath(path: string): boolean {
  return path.startsWith('/.reserved/raw') && hasReservedRawPrefix(splitPath(path));
}

/** True for a path below `/.reserved/.inodes`, with or without the raw prefix, as the client gave it. */
export function isReservedInodePath(path: string): boolean {
  if (!path.includes('/.inodes/')) return false;
  const components = splitPath(path);
  return hasReservedInodesPrefix(hasReservedRawPrefix(components) ? components.slice(2) : components);
}

/**
 * The real components of a path. `/.reserved/.inodes/<id>/...` becomes the inode's own path followed by the rest, and
 * `/.reserved/raw/...` loses its prefix (FSDirectory.resolveComponents). Unlike in HDFS, an inode path may follow that
 * prefix, so that raw attributes can be addressed by inode id.
 */
function resolveComponents(tree: InodeTree, components: string[]): string[] | Failure<ExceptionCode> {
  if (components.length < 2 || components[0] !== RESERVED) return components;
  if (components[1] === INODES) {
    if (components.length > 2) return resolveInode(tree, components);
    return components;
  }
  if (components[1] === RAW) {
    if (components.length === 3 && components[2] === RESERVED) return components;
    const rest = components.slice(2);
    return hasReservedInodesPrefix(rest) ? resolveComponents(tree, rest) : rest;
  }
  return components;
}

function resolveInode(tree: InodeTree, components: string[]): string[] | Failure<ExceptionCode> {
  const text = components[2] as string;
  if (!/^[+-]?\d{1,19}$/.test(text)) {
    return failure('FileNotFoundException', `Invalid inode path: ${joinPath(components)}`);
  }
  const id = Number(text);
  if (id === ROOT_INODE_ID && components.length === 3) return [];
  const inode = tree.byId(id);
  if (inode === undefined) {
    return failure('FileNotFoundException', `File for given inode path does not exist: ${joinPath(components)}`);
  }
  // One ".." is supported, for NFS lookups.
  if (components[3] === '..') return inode.parent === null ? [] : splitPath(pathOf(inode.parent));
  return [...splitPath(pathOf(inode)), ...components.slice(3)];
}

function depthOf(path: string): number {
  let depth = 0;
  for (let at = path.indexOf('/'); at >= 0; at = path.indexOf('/', at + 1)) depth++;
  return depth;
}

/** Splits a client's path into its components, or refuses a path that is not absolute. */
export function parsePath(tree: InodeTree, path: string): string[] | Failure<ExceptionCode> {
  if (!path.startsWith('/')) {
    return invalidPathRefusal(`Absolute path required, but got '${path}'`);
  }
  return resolveComponents(tree, splitPath(path));
}
