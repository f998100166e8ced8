import { type ModelInode, splitPathComponents } from './model-files.js';

/** A path, and the part of it that exists. */
export interface ModelPath {
  readonly names: readonly string[];
  /** The existing directories before the last name of the path, beginning with the root. */
  readonly above: readonly ModelInode[];
  /**
   * The directory that has, or would have, the last name as its entry; undefined when that directory does not exist.
   */
  readonly parent: ModelInode | undefined;
  readonly last: ModelInode | undefined;
  /** True when a name before the last one is a file or a link, or when the last one is a link that must be followed. */
  readonly isObstructed: boolean;
}

/** With `toLink`, a symbolic link at the end of the path is not followed. */
export function resolveModelComponents(root: ModelInode, names: readonly string[], toLink = false): ModelPath {
  const above = [root];
  let isObstructed = false;
  for (const name of names.slice(0, -1)) {
    const next = above.at(-1)!.children!.get(name);
    isObstructed = next !== undefined && next.children === undefined;
    if (next === undefined || isObstructed) break;
    above.push(next);
  }
  const parent = above.length === names.length ? above.at(-1) : undefined;
  const last = parent?.children?.get(names.at(-1)!);
  if (last?.target !== undefined && !toLink) isObstructed = true;
  return { names, above, parent, last, isObstructed };
}

export function resolveModelPath(root: ModelInode, path: string, toLink = false): ModelPath {
  return resolveModelComponents(root, splitPathComponents(path), toLink);
}

export function formatModelPath({ names }: ModelPath): string {
  return `/${names.join('/')}`;
}
