import { failure } from '@rfs/protocol/exceptions';
import type { NamespaceBatchView } from '../../batch/batch-view.js';
import { type Directory, type Inode, InodeKind } from '../../inodes/inode.js';
import type { Refusal } from '../../refusal.js';
import { entryNameInRowKey, TablePrefix } from '../../rows/keys.js';
import { MAX_PATH_DEPTH, MAX_PATH_LENGTH } from '../../tree/path.js';
import type { ResolvedPath } from '../../tree/resolved-path.js';

/**
 * The maximum length and depth of any directory's path. Each is twice the limit for new paths, so that anything that
 * could be created can also be moved to the trash.
 */
const MAX_TREE_LENGTH = 2 * MAX_PATH_LENGTH;
const MAX_TREE_DEPTH = 2 * MAX_PATH_DEPTH;
/** The maximum number of entries that a rename reads to find out whether the stored bounds are too high. */
const MAX_SEARCHED_ENTRIES = 16_384;

/** A directory, and how many levels and characters the paths below it may add. */
interface Allowance {
  readonly directory: Directory;
  readonly levels: number;
  readonly chars: number;
}

/**
 * Refuses a rename that would make the path of `source`, or of a directory below it, too long or too deep. HDFS has no
 * such limit. Here it bounds the work for a change, which updates all ancestors, and the size of an event, which has
 * the path.
 */
export function checkRenamePathLimits(
  view: NamespaceBatchView,
  source: Inode,
  destination: ResolvedPath,
): Refusal | undefined {
  const levels = MAX_TREE_DEPTH - destination.depth;
  const chars = MAX_TREE_LENGTH - destination.text.length;
  const isDirectory = source.kind === InodeKind.DIRECTORY;
  if (levels >= 0 && chars >= 0 && (!isDirectory || fits(view, { directory: source, levels, chars }))) return undefined;
  const limit = `Limit ${MAX_TREE_LENGTH} characters, ${MAX_TREE_DEPTH} levels`;
  return failure('IOException', `rename: Pathname too long.  ${limit}, also for the directories below ${source.name}.`);
}

/**
 * True if the subtree fits the allowance. The bounds in a directory's row decrease only when it becomes empty, so where
 * they are too high, the entries are scanned. Also returns false if there are too many entries to scan.
 */
function fits(view: NamespaceBatchView, top: Allowance): boolean {
  if (isWithinBounds(top)) return true;
  view.flushDirectories();
  const { tree, writer } = view;
  const waiting = [top];
  let entries = 0;
  for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
    if (isWithinBounds(next)) continue;
    const { directory, levels, chars } = next;
    entries += directory.childCount;
    if (levels < 0 || chars < 0 || entries > MAX_SEARCHED_ENTRIES) return false;
    writer.range(
      tree.keys.from(TablePrefix.ENTRIES, directory.id),
      tree.keys.to(TablePrefix.ENTRIES, directory.id),
      (key, row) => {
        if (row[0] !== InodeKind.DIRECTORY) return true;
        const child = tree.peek(directory, entryNameInRowKey(key), row) as Directory;
        waiting.push({ directory: child, levels: levels - 1, chars: chars - 1 - child.name.length });
        return true;
      },
    );
  }
  return true;
}

function isWithinBounds({ directory, levels, chars }: Allowance): boolean {
  return directory.levelsBelow <= levels && directory.charsBelow <= chars;
}
