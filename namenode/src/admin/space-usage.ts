import { type Failure, isFailure } from '@rfs/base/failure';
import { liveOrSnapshotTreeFor } from '../clients/index.js';
import {
  type Caller,
  CallerReadableUsage,
  Directory,
  getReadableInode,
  type Inode,
  InodeKind,
  type InodeTree,
  LargestEntriesScan,
  mayDiscoverByListing,
  QuotaScan,
  type SpaceUsageSortKey,
  type StateMachine,
  type SubtreeSpaceUsage,
} from '../namespace/index.js';
import type { ClientScanScheduler, TimeSlicedWork } from '../runtime/index.js';
import { retryOnRowMiss } from '../runtime/index.js';

export interface SpaceUsageDeps {
  readonly machine: StateMachine;
  readonly scans: ClientScanScheduler;
}

export interface SpaceUsageQuery {
  readonly path: string;
  readonly order: SpaceUsageSortKey;
  /** How many entries of a directory are listed. */
  readonly top: number;
  /** How many levels of directories are listed. */
  readonly depth: number;
}

/** The space that an entry uses, and its largest parts. */
export interface SpaceUsageReport {
  readonly inode: Inode;
  readonly owner: string;
  readonly group: string;
  /** Undefined for a directory that the caller may not read. */
  readonly space: SubtreeSpaceUsage | undefined;
  /** True when `space` leaves out directories below that the caller may not read. */
  readonly isPartial: boolean;
  /** The largest entries of a directory, if its content was listed. */
  readonly largest: readonly SpaceUsageReport[] | undefined;
}

/** The number of entries that are checked in one step. */
const STEP_ENTRIES = 200;
/**
 * On lower levels, only directories with at most this many entries are listed, the largest directories first, until they have
 * ENTRIES_BELOW entries together. Other directories need a separate request.
 */
const SMALL_DIRECTORY = 1000;
const ENTRIES_BELOW = 20_000;
/** The number of entries that are listed for each of these directories. More would make a response megabytes long. */
const TOP_BELOW = 20;

/**
 * Finds out how the space below a path is used. The usage of a directory is stored in its own row, so only one level is
 * read for a superuser. For others, the directories that they may not read must be found first.
 */
export function readSpaceUsage(
  deps: SpaceUsageDeps,
  caller: Caller,
  query: SpaceUsageQuery,
  done: (found: SpaceUsageReport | Failure) => void,
): void {
  const begin = (): void => {
    const tree = liveOrSnapshotTreeFor(deps, query.path);
    const found = getReadableInode(tree, caller, query.path, 'File does not exist: ');
    if (isFailure(found)) done(found);
    else deps.scans.addForClient(new SpaceWork(tree, caller, query, found, done), done, caller.user);
  };
  retryOnRowMiss(deps.machine.misses, begin, { fail: done });
}

/** Finds the directories with quotas, at or below a path, that the caller may see. */
export function findQuotas(
  deps: SpaceUsageDeps,
  caller: Caller,
  path: string,
  done: (found: readonly Directory[] | Failure) => void,
): void {
  const { machine, scans } = deps;
  const begin = (): void => {
    const top = getReadableInode(machine.tree, caller, path, 'File does not exist: ');
    if (isFailure(top) || top.kind !== InodeKind.DIRECTORY) {
      done(isFailure(top) ? top : []);
      return;
    }
    const scan = new QuotaScan(machine.tree, caller, top);
    const step = (): boolean => {
      if (!scan.step(STEP_ENTRIES)) return false;
      done(scan.found);
      return true;
    };
    scans.addForClient({ step }, done, caller.user);
  };
  retryOnRowMiss(deps.machine.misses, begin, { fail: done });
}

/**
 * Filters paths to those that are visible to a caller. Checking a deep path can take milliseconds, so each path is one
 * step.
 */
export function filterVisiblePaths(
  deps: SpaceUsageDeps,
  caller: Caller,
  paths: readonly string[],
  done: (known: ReadonlySet<string> | Failure) => void,
): void {
  const known = new Set<string>();
  const pending = [...paths];
  const step = (): boolean => {
    const path = pending.pop();
    if (path === undefined) done(known);
    else if (mayKnow(deps, caller, path)) known.add(path);
    return path === undefined;
  };
  if (caller.superuser) done(new Set(paths));
  else deps.scans.addForClient({ step }, done, caller.user);
}

/**
 * Whether a path is visible to a caller, who must be able to list all its ancestors and to read it. Also false if the
 * remote store is unavailable.
 */
function mayKnow({ machine: { tree, misses } }: SpaceUsageDeps, caller: Caller, path: string): boolean {
  const isReadable = (): boolean => {
    const found = getReadableInode(tree, caller.unaudited(), path, '');
    return !isFailure(found) && mayDiscoverByListing(tree, caller, found);
  };
  return misses.orMiss(isReadable) === true;
}

/** A directory that is being listed, and where its result is stored. */
interface DirectoryUsage {
  readonly scan: LargestEntriesScan;
  readonly shared: readonly Directory[];
  readonly depth: number;
  readonly into: SpaceUsageReport[];
}

class SpaceWork implements TimeSlicedWork {
  private readonly tree: InodeTree;
  private readonly top: Inode;
  private readonly sums: CallerReadableUsage;
  private readonly query: SpaceUsageQuery;
  private readonly done: (found: SpaceUsageReport) => void;
  private response: SpaceUsageReport | undefined;
  /** The directories that are still to be listed, the largest first. */
  private readonly waiting: DirectoryUsage[] = [];
  /** The number of entries that may still be checked below the first directory. */
  private entriesLeft = ENTRIES_BELOW;

  constructor(
    tree: InodeTree,
    caller: Caller,
    query: SpaceUsageQuery,
    top: Inode,
    done: (found: SpaceUsageReport) => void,
  ) {
    this.tree = tree;
    this.top = top;
    this.sums = new CallerReadableUsage(tree, caller, top);
    this.query = query;
    this.done = done;
  }

  step(): boolean {
    if (!this.sums.step(STEP_ENTRIES)) return false;
    this.response ??= this.useOf(this.top, this.query.depth, true);
    const directory = this.waiting[0];
    if (directory === undefined) {
      this.done(this.response);
      return true;
    }
    if (!directory.scan.step(STEP_ENTRIES)) return false;
    this.waiting.shift();
    // The size of a directory that spans nameservices is known only after their partial results are merged.
    const { largest } = directory.scan;
    const shared = directory.shared.filter(({ id }) => largest.every((entry) => entry.id !== id));
    for (const inode of [...largest, ...shared]) directory.into.push(this.useOf(inode, directory.depth - 1, false));
    return false;
  }

  private useOf(inode: Inode, depth: number, first: boolean): SpaceUsageReport {
    const { tree, sums, query } = this;
    const space = sums.of(inode);
    let largest: SpaceUsageReport[] | undefined;
    if (
      inode instanceof Directory &&
      space !== undefined &&
      depth > 0 &&
      (first || this.fitsBudget(inode.childCount))
    ) {
      const top = first ? query.top : Math.min(query.top, TOP_BELOW);
      largest = [];
      this.waiting.push({
        scan: new LargestEntriesScan(tree, inode, query.order, top, (entry) => sums.of(entry)),
        shared: sums.sharedIn(inode),
        depth,
        into: largest,
      });
    }
    return {
      inode,
      owner: tree.names.text(inode.owner),
      group: tree.names.text(inode.group),
      space,
      isPartial: sums.isPartial(inode),
      largest,
    };
  }
  /** Whether a directory on a lower level is listed. */
  private fitsBudget(entries: number): boolean {
    if (entries > Math.min(SMALL_DIRECTORY, this.entriesLeft)) return false;
    this.entriesLeft -= entries;
    return true;
  }
}
