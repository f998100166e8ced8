import { ByteReader } from '@rfs/base/bytes';
import { IdToIntMap } from '@rfs/base/collections';
import type { StoreReader } from '@rfs/base/store';
import { type Inode, InodeKind } from '../inodes/inode.js';
import { RowKeyBuilder, TablePrefix } from '../rows/keys.js';
import { decodeInode } from '../rows/records.js';
import { visitRowsInSteps } from '../rows/table-walk.js';
import { decodeRowVersion, rowVersionKey } from './row-versions.js';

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
