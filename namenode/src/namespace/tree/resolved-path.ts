import type { Directory, Inode } from '../inodes/inode.js';
import { joinPath } from './path.js';

/** A path, and the inodes along it as far as they exist (INodesInPath). */
export class ResolvedPath {
  /** The names from the root down. Empty for the root. */
  readonly components: readonly string[];
  /** The existing directories among the ancestors, starting with the root. Empty for the root itself. */
  readonly dirs: readonly Directory[];
  readonly last: Inode | undefined;
  /** The first ancestor that is not a directory, at which resolution stops. */
  readonly obstacle: Exclude<Inode, Directory> | undefined;
  /** The number of components. */
  readonly depth: number;
  /** The name of the last component; empty for the root. */
  readonly name: string;
  private joined: string | undefined;

  constructor(
    components: readonly string[],
    dirs: readonly Directory[],
    last: Inode | undefined,
    obstacle?: Exclude<Inode, Directory>,
  ) {
    this.components = components;
    this.depth = components.length;
    this.name = components[this.depth - 1] ?? '';
    this.dirs = dirs;
    this.last = last;
    this.obstacle = obstacle;
  }

  get text(): string {
    this.joined ??= joinPath(this.components);
    return this.joined;
  }

  get parentText(): string {
    return joinPath(this.components, this.depth - 1);
  }

  /** The directory that contains the last component, or would contain it. */
  get parent(): Directory | undefined {
    return this.depth > 0 && this.dirs.length === this.depth ? this.dirs[this.depth - 1] : undefined;
  }
}

/** The resolved path of an attached inode. */
export function resolvedPathOf(inode: Inode): ResolvedPath {
  const components: string[] = [];
  const dirs: Directory[] = [];
  for (let at: Inode = inode; at.parent !== null; at = at.parent) {
    components.push(at.name);
    dirs.push(at.parent);
  }
  return new ResolvedPath(components.reverse(), dirs.reverse(), inode);
}
