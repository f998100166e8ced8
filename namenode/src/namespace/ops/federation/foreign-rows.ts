import { assert } from '@rfs/base/assert';
import { ByteWriter } from '@rfs/base/bytes';
import type { BlockId } from '@rfs/base/ids';
import type { Eviction } from '../../../generated/mounts.js';
import { deleteAttributeRows } from '../../batch/attribute-rows.js';
import type { NamespaceBatchView } from '../../batch/batch-view.js';
import { type Inode, InodeKind } from '../../inodes/inode.js';
import { NO_SNAPSHOT_SPANS } from '../../inodes/snapshot-spans.js';
import { openFileRow } from '../../leases/open-file-row.js';
import type { FederationState } from '../../mounts/federation.js';
import { isNameInHashRange } from '../../mounts/hash-ranges.js';
import { directoryScanStartKey } from '../../permissions/subtree-scan.js';
import { entryNameInRowKey, TablePrefix } from '../../rows/keys.js';
import { encodeInodeIndex } from '../../rows/records.js';
import { inodeOfRow, rowOfInode } from '../../subtree-transfer/inode-records.js';
import { assertFederationInvariants } from './invariants.js';

/** The number of entries that are read at a time. */
const BATCH_ENTRIES = 128;

/**
 * Reads a foreign entry: one that another nameservice owns, and that no path resolves to. Its `parent` is not valid.
 */
export function readForeignEntry(
  { writer, tree }: NamespaceBatchView,
  parent: number,
  name: string,
): Inode | undefined {
  const row = writer.get(tree.keys.entry(parent, name));
  return row && inodeOfRow(row, name);
}

/** Writes a foreign entry and its inode index row. */
export function putForeignEntry(view: NamespaceBatchView, parent: number, name: string, inode: Inode): void {
  const { keys } = view.tree;
  const place = new ByteWriter(64);
  encodeInodeIndex(place, parent, name);
  view.setRow(keys.ofInode(TablePrefix.INODES, inode.id), place.written(), NO_SNAPSHOT_SPANS);
  view.setRow(keys.entry(parent, name), rowOfInode(inode), NO_SNAPSHOT_SPANS);
}

/**
 * Removes all rows of a foreign inode, but not the entries of a directory. The replicas of its blocks are not deleted.
 */
export function removeForeignRows(view: NamespaceBatchView, parent: number, inode: Inode): void {
  const { id } = inode;
  assert(view.tree.federation?.shared.has(id) !== true, `the shared directory ${id} is removed as a foreign entry`);
  view.setRow(view.tree.keys.entry(parent, inode.name), undefined, NO_SNAPSHOT_SPANS);
  view.deleteInodeIndex(id, NO_SNAPSHOT_SPANS, inode.flags);
  deleteAttributeRows(view, inode, NO_SNAPSHOT_SPANS);
  if (inode.kind !== InodeKind.FILE) return;
  if (inode.underConstruction) {
    const copy = (openFileRow(view.tree, id)?.copyId ?? 0) as BlockId;
    if (copy > 0) view.events.blockReleased(copy, id);
    view.openFiles.delete(id);
  }
  for (let index = 0; index < inode.blockCount; index++) {
    const block = view.blocks.get(id, index);
    if (block === undefined) continue;
    view.blocks.delete(id, index);
    view.state.blockCount--;
    view.events.blockReleased(block.id, id);
  }
}

/**
 * Removes about `limit` rows of entries that another nameservice owns, the newest eviction first. Returns the remaining
 * limit.
 */
export function evictForeignRows(view: NamespaceBatchView, limit: number): number {
  const { federation } = view.tree;
  if (federation === undefined || federation.participation.evictions.length === 0) return limit;
  assertFederationInvariants(federation);
  const evictions = [...federation.participation.evictions];
  const budget = { left: limit };
  while (budget.left > 0 && evictions.length > 0) {
    const rest = evictSome(view, federation, evictions.pop() as Eviction, budget);
    if (rest !== undefined) evictions.push(rest);
  }
  view.setFederation(federation.withParticipation({ evictions }));
  return budget.left;
}

/** Advances one eviction. Returns the remaining work, or undefined if the eviction is complete. */
function evictSome(
  view: NamespaceBatchView,
  federation: FederationState,
  eviction: Eviction,
  budget: { left: number },
): Eviction | undefined {
  const { top } = eviction;
  const shared = federation.shared.get(top.directory);
  assert(
    shared !== undefined || view.tree.entryOf(top.directory) === undefined,
    `the entries of directory ${top.directory} are evicted, although it is in the tree and not shared`,
  );
  const entries = listEntriesIncludingForeign(view, top.directory, eviction.after);
  let { after } = eviction;
  for (const inode of entries) {
    if (isNameInHashRange(top.range, inode.name) && !shared?.children.has(inode.name)) {
      if (inode.kind === InodeKind.DIRECTORY && !empty(view, inode.id, budget)) return { top, after };
      removeForeignRows(view, top.directory, inode);
    }
    after = inode.name;
    budget.left -= costOf(inode);
    if (budget.left <= 0) return { top, after };
  }
  return entries.length < BATCH_ENTRIES ? undefined : { top, after };
}

/**
 * Removes a directory's descendants, from the leaves up, so that no cursor has to be stored. Returns true once the
 * directory is empty.
 */
function empty(view: NamespaceBatchView, top: number, budget: { left: number }): boolean {
  const waiting = [top];
  for (let directory = waiting.at(-1); directory !== undefined; directory = waiting.at(-1)) {
    const entries = listEntriesIncludingForeign(view, directory, undefined);
    if (entries.length === 0) waiting.pop();
    for (const inode of entries) {
      if (budget.left <= 0) return false;
      if (inode.kind === InodeKind.DIRECTORY && listEntriesIncludingForeign(view, inode.id, undefined, 1).length > 0)
        waiting.push(inode.id);
      else {
        removeForeignRows(view, directory, inode);
        budget.left -= costOf(inode);
      }
    }
  }
  return true;
}

function costOf(inode: Inode): number {
  return inode.kind === InodeKind.FILE ? 1 + inode.blockCount : 1;
}

/** The next entries of the directory `parent`, regardless of their owner. */
export function listEntriesIncludingForeign(
  { writer, tree: { keys } }: NamespaceBatchView,
  parent: number,
  after: string | undefined,
  limit = BATCH_ENTRIES,
): Inode[] {
  const entries: Inode[] = [];
  writer.range(
    directoryScanStartKey(keys, parent, after),
    keys.to(TablePrefix.ENTRIES, parent),
    (key, row) => entries.push(inodeOfRow(row, entryNameInRowKey(key))) < limit,
  );
  return entries;
}
