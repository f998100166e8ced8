import type { ShellFileStatus, ShellFileSystem } from '../filesystems/contract.js';
import type { FileSystemRegistry } from '../filesystems/registry.js';
import { pathIsDirectoryError, pathIsNotDirectoryError, pathNotFoundError } from '../framework/errors.js';
import { findGlobMatches } from '../glob/find.js';
import {
  baseName,
  formatPathUri,
  type ParsedPathUri,
  parentOf,
  parsePathUri,
  percentEncodePath,
  toAbsolutePath,
} from './path.js';

/** Names usually have at most 255 bytes, and that of a local checksum file, `.NAME.crc`, must fit too. */
const MAX_NAME_BYTES = 250;

/** A path that a command works on: the path as the user typed it, its filesystem, and its status. */
export class PathItem {
  readonly files: ShellFileSystem;
  readonly name: ParsedPathUri;
  /** Absolute and normalized. */
  readonly path: string;
  status: ShellFileStatus | undefined;
  /** The directory whose listing has delivered it. Undefined for an argument of the command. */
  readonly parent: PathItem | undefined;

  constructor(files: ShellFileSystem, name: ParsedPathUri, status: ShellFileStatus | undefined, parent?: PathItem) {
    this.files = files;
    this.name = name;
    this.path = toAbsolutePath(name.path, files.workingDirectory);
    this.status = status;
    this.parent = parent;
  }

  /** The name in messages. */
  toString(): string {
    return formatPathUri(this.name);
  }

  /** The path with scheme and authority, decoded: `hdfs://host:port/x`. */
  get qualified(): string {
    return qualifyPath(this.files, this.path);
  }

  /** The path with scheme and authority, as a URI. */
  get qualifiedUri(): string {
    const path = percentEncodePath(this.path);
    return this.files.scheme === 'file' ? `file://${path}` : qualifyPath(this.files, path);
  }

  get exists(): boolean {
    return this.status !== undefined;
  }

  /** Its status. Throws when the path does not exist. */
  existing(): ShellFileStatus {
    if (this.status === undefined) throw pathNotFoundError(this.toString());
    return this.status;
  }

  /** Throws unless the path is an existing directory. */
  requireDirectory(): void {
    if (this.existing().kind !== 'directory') throw pathIsNotDirectoryError(this.toString());
  }

  /** Throws when the path does not exist or is a directory. */
  requireFile(): ShellFileStatus {
    const status = this.existing();
    if (status.kind === 'directory') throw pathIsDirectoryError(this.toString());
    return status;
  }

  /** Reads the status again. Throws when the path does not exist. */
  async refresh(): Promise<ShellFileStatus> {
    this.status = await this.files.status(this.path);
    return this.existing();
  }

  /** True when the typed name can only be a directory: it ends with `/`, `.` or `..`. */
  get looksLikeDirectory(): boolean {
    const last = this.name.path.slice(this.name.path.lastIndexOf('/') + 1);
    return last === '' || last === '.' || last === '..';
  }

  async parentExists(): Promise<boolean> {
    const directory = this.looksLikeDirectory ? this.path : parentOf(this.path);
    return directory === undefined || (await this.files.status(directory)) !== undefined;
  }

  /** Its children, in the filesystem's order. */
  async *children(): AsyncGenerator<PathItem> {
    this.requireDirectory();
    for await (const status of this.files.list(this.path)) {
      yield new PathItem(this.files, this.childName(baseName(status.path)), status, this);
    }
  }

  /** Its children, sorted by their paths. This needs all of them in memory. */
  async sortedChildren(): Promise<PathItem[]> {
    return (await Array.fromAsync(this.children())).sort(compareByPath);
  }

  /** The child of this directory that has the same name as `other`, with its status. */
  async childLike(other: PathItem): Promise<PathItem> {
    this.requireDirectory();
    return itemWithStatus(this.files, this.childName(baseName(other.path)));
  }

  /** The item for the same path with a suffix, without a status. A long name is shortened so that the suffix fits. */
  suffixed(suffix: string): PathItem {
    const { path } = this.name;
    const start = path.lastIndexOf('/') + 1;
    const room = new Uint8Array(MAX_NAME_BYTES - Buffer.byteLength(suffix));
    const { read } = new TextEncoder().encodeInto(path.slice(start), room);
    return new PathItem(this.files, { ...this.name, path: path.slice(0, start + read) + suffix }, undefined);
  }

  private childName(child: string): ParsedPathUri {
    if (this.toString() === '.') return { scheme: undefined, authority: undefined, path: child };
    const separator = this.name.path.endsWith('/') ? '' : '/';
    return { ...this.name, path: this.name.path + separator + child };
  }
}

async function itemWithStatus(files: ShellFileSystem, name: ParsedPathUri): Promise<PathItem> {
  const item = new PathItem(files, name, undefined);
  item.status = await files.status(item.path);
  return item;
}

/** A path of a filesystem, in the form for messages. */
export function qualifyPath(files: ShellFileSystem, path: string): string {
  return files.scheme === 'file' ? `file:${path}` : `${files.scheme}://${files.authority}${path}`;
}

/** The order in which HDFS's shell processes paths. */
export function compareByPath(a: PathItem, b: PathItem): number {
  const left = percentEncodePath(a.path);
  const right = percentEncodePath(b.path);
  return left < right ? -1 : left > right ? 1 : 0;
}

/** The item for a typed name, without interpreting wildcards. */
export async function resolvePathItem(systems: FileSystemRegistry, text: string): Promise<PathItem> {
  const name = parsePathUri(text);
  return itemWithStatus(systems.of(name), name);
}

/** The item for a local path, which is used literally, or for a `file:` URI. */
export async function resolveLocalPathItem(systems: FileSystemRegistry, text: string): Promise<PathItem> {
  const path = /^file:(?:\/\/)?(\/.*)$/s.exec(text)?.[1] ?? text;
  return itemWithStatus(systems.local, { scheme: undefined, authority: undefined, path });
}

/**
 * The items that match a typed name with wildcards. Their names have the same form as the typed one. Without wildcards,
 * the result has one item, which has no status if the path does not exist. With wildcards and without a match, the
 * result is empty.
 */
export async function globPathItems(systems: FileSystemRegistry, text: string): Promise<PathItem[]> {
  const name = parsePathUri(text);
  const files = systems.of(name);
  const found = await findGlobMatches(files, name.path);
  if (found === undefined) {
    return [new PathItem(files, { ...name, path: name.path.replace(/\\(.)/gs, '$1') }, undefined)];
  }
  return found.map((status) => new PathItem(files, nameOfMatch(files, name, status.path), status)).sort(compareByPath);
}

function nameOfMatch(files: ShellFileSystem, typed: ParsedPathUri, path: string): ParsedPathUri {
  if (typed.scheme !== undefined) return { scheme: typed.scheme, authority: typed.authority ?? '', path };
  if (typed.path.startsWith('/')) return { scheme: undefined, authority: undefined, path };
  return { scheme: undefined, authority: undefined, path: relativize(files.workingDirectory, path) };
}

/** `path` relative to `directory`. */
export function relativize(directory: string, path: string): string {
  if (directory === path) return '.';
  const from = directory.split('/').filter((step) => step !== '');
  const to = path.split('/').filter((step) => step !== '');
  let common = 0;
  while (common < from.length && common < to.length && from[common] === to[common]) common++;
  return [...from.slice(common).map(() => '..'), ...to.slice(common)].join('/');
}
