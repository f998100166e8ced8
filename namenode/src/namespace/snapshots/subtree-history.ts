import { ByteReader } from '@rfs/base/bytes';
import { IdToIntMap } from '@rfs/base/collections';
import type { StoreReader } from '@rfs/base/store';
import { type Inode, InodeKind } from '../inodes/inode.js';
import { RowKeyBuilder, TablePrefix } from '../rows/keys.js';
import { ReadCountingReader } from '../rows/read-counting.js';
import { decodeInode } from '../rows/records.js';
import { visitRowsInSteps } from '../rows/table-walk.js';
import { decodeRowVersion, rowVersionKey } from './row-versions.js';

/** PERF: the ranges that a walk opens in a directory take about as long as the work on this many row versions. */
const DIRECTORY_COST_ROWS = 3;

/** What a walk through the history of a subtree does with its findings. Each `yield` ends a step. */
export interface SubtreeHistoryVisitor {
  /** Called once for each directory, with the bounds of the keys of its entries. */
  directory(from: Uint8Array, to: Uint8Array): Iterable<void>;
  /** Called for the current row of each entry, and for each of its row versions. The inode has no name and no parent. */
  entry(inode: Inode, isCurrent: boolean): Iterable<void>;
}

/**
 * Visits every directory that is below `top` now or in any snapshot, with all versions of its entries. A directory that
 * was moved away is visited with what it contains now. The cost does not depend on the changes in other directories.
 * `store` must not change during the walk.
 */
export function* walkSubtreeHistory(
  store: StoreReader,
  top: number,
  visitor: SubtreeHistoryVisitor,
): Generator<void, void> {
  const keys = new RowKeyBuilder();
  const found = new IdToIntMap();
  found.set(top, 1);
  const waiting = [top];
  function* visitEntries(from: Uint8Array, to: Uint8Array, isCurrent: boolean): Generator<void, void> {
    const inodes: Inode[] = [];
    const collect = (_key: Uint8Array, value: Uint8Array): void => {
      const row = isCurrent ? value : decodeRowVersion(0, value).value;
      if (row !== undefined) inodes.push(decodeInode(new ByteReader(row), null, ''));
    };
    for (const _ of visitRowsInSteps(store, from, to, collect)) {
      for (const inode of inodes.splice(0)) {
        yield* visitor.entry(inode, isCurrent);
        if (inode.kind !== InodeKind.DIRECTORY || found.has(inode.id)) continue;
        found.set(inode.id, 1);
        waiting.push(inode.id);
      }
      yield;
    }
  }
  for (let id = waiting.pop(); id !== undefined; id = waiting.pop()) {
    const [from, to] = [keys.from(TablePrefix.ENTRIES, id), keys.to(TablePrefix.ENTRIES, id)];
    yield* visitor.directory(from, to);
    yield* visitEntries(from, to, true);
    yield* visitEntries(rowVersionKey(from), rowVersionKey(to), false);
  }
}

/**
 * True if `walkSubtreeHistory` costs less than a scan of row versions of the whole namespace. A history can be much
 * larger than any state of its tree, so this tries the walk and counts the rows of the scan in turns. The cost is a
 * small multiple of that of the cheaper method.
 * @param inodeCount the inodes of the subtree in one state. The walk costs at least that
 * @param isScanLongerThan whether the scan has more than this number of rows
 */
export function* isHistoryWalkCheaper(
  store: StoreReader,
  top: number,
  inodeCount: number,
  isScanLongerThan: (rows: number) => Generator<void, boolean>,
): Generator<void, boolean> {
  const counting = new ReadCountingReader(store);
  let directoryCount = 0;
  const costRows = (): number => counting.rowsRead + directoryCount * DIRECTORY_COST_ROWS;
  const walk = walkSubtreeHistory(counting, top, {
    directory: () => [],
    entry: ({ kind }) => {
      if (kind === InodeKind.DIRECTORY) directoryCount++;
      return [];
    },
  });
  for (let budgetRows = inodeCount; yield* isScanLongerThan(budgetRows); budgetRows = 2 * costRows()) {
    while (costRows() <= budgetRows) {
      if (walk.next().done) return true;
      yield;
    }
  }
  return false;
}
