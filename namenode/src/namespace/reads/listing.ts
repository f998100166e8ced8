import { type Failure, isFailure } from '@rfs/base/failure';
import { requiredDatanodeCount } from '@rfs/protocol/erasure-coding';
import type { ExceptionCode } from '@rfs/protocol/exceptions';
import { Directory, InodeKind } from '../inodes/inode.js';
import { Access } from '../permissions/access.js';
import type { Caller } from '../permissions/caller.js';
import { checkAccess } from '../permissions/permissions.js';
import { PathResolutionMode, resolvePath } from '../permissions/resolve.js';
import { directoryScanStartKey } from '../permissions/subtree-scan.js';
import { entryNameInRowKey, TablePrefix } from '../rows/keys.js';
import { visitEntriesOrPause } from '../snapshots/snapshot-rows.js';
import { type FileStatus, fileStatusOf } from '../tree/file-status.js';
import { asDirectory, notSnapshottableRefusal } from '../tree/snapshottable.js';
import type { InodeTree } from '../tree/tree.js';
import { DOT_SNAPSHOT } from './snapshots/snapshot-tree.js';

/** dfs.ls.limit */
const LISTING_LIMIT = 1000;

/** One page of a directory (DirectoryListing). */
export interface Listing {
  readonly entries: FileStatus[];
  /**
   * The number of remaining entries. It is exact on a full first page without a pause. Otherwise 1 means "more": counting
   * them would require reading them, and clients only check whether the number is above 0.
   */
  readonly remaining: number;
  /**
   * Set if the search in a snapshot has paused (`visitEntriesOrPause`): the name after which it continues, and what is
   * left of the budget. It is then unknown whether entries remain, so no client may get the page yet.
   */
  readonly pause?: { readonly after: string; readonly blockBudget: number };
}

/**
 * Returns the directory to list, if the caller may read it. For a file, returns its own status, which is its whole
 * listing. Undefined when the path does not exist (FSDirStatAndListingOp.getListingInt).
 */
export function resolveDirectoryForListing(
  tree: InodeTree,
  caller: Caller,
  path: string,
): Directory | FileStatus | undefined | Failure<ExceptionCode> {
  const resolved = resolvePath(tree, caller, path, PathResolutionMode.USE);
  if (isFailure(resolved)) return resolved;
  const found = resolved.last;
  if (found === undefined) {
    if (resolved.name !== DOT_SNAPSHOT) return undefined;
    const above = asDirectory(resolved.parent, resolved.parentText);
    return isFailure(above) ? above : notSnapshottableRefusal(resolved.parentText);
  }
  if (found.kind !== InodeKind.DIRECTORY) return fileStatusOf(found, tree, '');
  return checkAccess(tree, caller, resolved, Access.READ_EXECUTE) ?? found;
}

/**
 * Returns a page of a directory's entries after the name `after`, ordered by the bytes of the names. Callers that add
 * locations set `blockBudget`: the page ends when its files have that many replicas together.
 */
export function listEntries(
  tree: InodeTree,
  directory: Directory,
  after: string,
  limit = LISTING_LIMIT,
  blockBudget = Number.POSITIVE_INFINITY,
): Listing {
  const entries: FileStatus[] = [];
  let budget = blockBudget;
  let hasMore = false;
  const pausedAt = visitEntriesOrPause(
    tree.store,
    directoryScanStartKey(tree.keys, directory.id, after),
    tree.keys.to(TablePrefix.ENTRIES, directory.id),
    (key, value) => {
      if (entries.length >= limit || budget <= 0) {
        hasMore = true;
        return false;
      }
      const name = entryNameInRowKey(key);
      const inode = tree.peek(directory, name, value);
      if (inode.kind === InodeKind.FILE) budget -= inode.blockCount * requiredDatanodeCount(inode.redundancy);
      entries.push(fileStatusOf(inode, tree, name));
      return true;
    },
  );
  if (pausedAt !== undefined) return { entries, remaining: 1, pause: { after: pausedAt, blockBudget: budget } };
  if (!hasMore) return { entries, remaining: 0 };
  return { entries, remaining: after === '' ? directory.childCount - entries.length : 1 };
}

/** Combines `resolveDirectoryForListing` and `listEntries`: returns a page for the path. A file is listed as itself. */
export function getListing(
  tree: InodeTree,
  caller: Caller,
  path: string,
  after: string,
  limit = LISTING_LIMIT,
): Listing | undefined | Failure<ExceptionCode> {
  const found = resolveDirectoryForListing(tree, caller, path);
  if (found === undefined || isFailure(found)) return found;
  return found instanceof Directory ? listEntries(tree, found, after, limit) : { entries: [found], remaining: 0 };
}
