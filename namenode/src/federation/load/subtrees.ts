import type { RfsSubtreeLoadProto } from '@rfs/protocol/messages';
import {
  checkDivisibleAcrossNameservices,
  checkHashRangeMovable,
  type Directory,
  type FederationState,
  fullHashRange,
  type Inode,
  InodeKind,
  type InodeTree,
  LargestEntriesScan,
  pathOf,
  spaceOfInode,
  splitPath,
} from '../../namespace/index.js';
import { type PathCallRate, SMALL_CHILD_LOAD_FRACTION } from './path-load-tracker.js';

/** A subtree is reported if it has this fraction of a namenode's calls or entries. */
export const MIN_REPORTED_SUBTREE_FRACTION = 0.05;
/** A directory with fewer children is not worth spreading. */
const MIN_SPREAD_CHILDREN = 32;
/** The children of a larger directory are not read, and are assumed to be equally large. */
const MAX_READ_CHILDREN = 1000;
/** The maximum number of entries that one search reads, which takes a few milliseconds. */
const MAX_READ_ENTRIES = 4000;

/** The directories that are large enough to report, each with the number of entries below its small children. */
export function largestDirectories(tree: InodeTree): Map<string, number> {
  const root = tree.root() as Directory;
  const found = new Map<string, number>();
  const queue = [root];
  let budget = MAX_READ_ENTRIES;
  for (const directory of queue) {
    const isWide = directory.childCount > MAX_READ_CHILDREN;
    let spreadable = isWide ? entriesBelow(directory) : 0;
    if (!isWide && budget >= directory.childCount) {
      budget -= directory.childCount;
      const scan = new LargestEntriesScan(tree, directory, 'files', 1 / MIN_REPORTED_SUBTREE_FRACTION, spaceOfInode);
      scan.step(MAX_READ_CHILDREN);
      spreadable = entriesBelow(directory);
      for (const child of scan.largest) {
        if (entriesBelow(child) > SMALL_CHILD_LOAD_FRACTION * entriesBelow(directory))
          spreadable -= entriesBelow(child);
        if (entriesBelow(child) > MIN_REPORTED_SUBTREE_FRACTION * entriesBelow(root)) queue.push(child as Directory);
      }
    }
    if (directory !== root) found.set(pathOf(directory), spreadable);
  }
  return found;
}

/** This nameservice's load and entries below a path; undefined if it owns none. */
export function subtreeLoad(
  tree: InodeTree,
  federation: FederationState,
  path: string,
  heat: PathCallRate,
  spreadableEntries: number,
): RfsSubtreeLoadProto | undefined {
  let inode = tree.root() as Inode | undefined;
  // The ancestors of a mount point would become shared, so they must be divisible.
  let mayShare = true;
  for (const name of splitPath(path)) {
    if (inode?.kind !== InodeKind.DIRECTORY) return undefined;
    mayShare &&= inode.parent === null || checkDivisibleAcrossNameservices(inode) === undefined;
    inode = tree.child(inode, name);
  }
  if (inode === undefined || federation.shared.get(inode.id)?.owners.includes(federation.self) === false)
    return undefined;
  const directory = mayShare && inode.kind === InodeKind.DIRECTORY ? inode : undefined;
  const isMovable = directory !== undefined && checkHashRangeMovable(tree, directory, fullHashRange(0)) === undefined;
  const maySpread =
    isMovable &&
    directory.childCount >= MIN_SPREAD_CHILDREN &&
    checkDivisibleAcrossNameservices(directory) === undefined;
  return {
    path,
    calls: heat.calls,
    entries: entriesBelow(inode),
    isMovable,
    spreadableCalls: maySpread ? heat.spreadableCalls : 0,
    spreadableEntries: maySpread ? spreadableEntries : 0,
  };
}

function entriesBelow(inode: Inode): number {
  return inode.kind === InodeKind.DIRECTORY ? inode.fileCount + inode.directoryCount : 0;
}
