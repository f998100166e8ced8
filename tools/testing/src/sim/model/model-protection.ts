import type { CommandKind, CommandMessage } from '@rfs/namenode/namespace';
import type { ModelInode } from './model-files.js';
import { formatModelPath, type ModelPath, resolveModelPath } from './model-path.js';

/** Directories that cannot be deleted or moved while they have entries (fs.protected.directories). */
export class ModelProtectedDirectories {
  private paths: readonly string[] = [];
  /** The directories below them are protected too (dfs.protected.subdirectories.enable). */
  private isDeep = false;

  configure(m: CommandMessage<typeof CommandKind.CONFIGURE>): void {
    this.paths = m.protectedDirectories.split(',').filter((path) => path !== '');
    this.isDeep = m.protectedSubdirectories;
  }

  /** Returns true when the directory at `path` cannot be deleted or moved, because of itself or another directory. */
  covers(root: ModelInode, path: ModelPath): boolean {
    if (!hasEntries(path.last)) return false;
    const text = formatModelPath(path);
    return this.paths.some((one) => {
      const isAtOrBelow = one === text || one.startsWith(`${text}/`);
      return isAtOrBelow ? hasEntries(resolveModelPath(root, one).last) : this.isDeep && text.startsWith(`${one}/`);
    });
  }
}

function hasEntries(node: ModelInode | undefined): boolean {
  return (node?.children?.size ?? 0) > 0;
}
