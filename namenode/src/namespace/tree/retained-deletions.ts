// With rfs.delete.retention, a deleted inode is moved below a second root, which no path resolves to. So its blocks,
// attributes and snapshots are treated as after a rename, and the totals of that root are the space of all retained
// entries. Its entries are named by the log index of their deletion, so the oldest comes first.

import { ByteReader, ByteWriter } from '@rfs/base/bytes';
import { blake3 } from '@rfs/base/checksum';
import { AclScope } from '@rfs/protocol/attributes';
import { type DeletionRecord, decodeDeletionRecord } from '../../generated/command.js';
import { type Directory, type Inode, pathOf, RETAINED_DELETIONS_ROOT_ID } from '../inodes/inode.js';
import { entryNameInRowKey, TablePrefix } from '../rows/keys.js';
import { aclOf } from './attributes.js';
import type { InodeTree } from './tree.js';

/** An entry of the root of retained inodes. */
export interface RetainedDeletion {
  readonly inode: Inode;
  readonly record: DeletionRecord;
}

/** The name of an entry in the root of retained inodes. */
export function retainedDeletionName({ index }: DeletionRecord): string {
  return index.toString(16).padStart(14, '0');
}

/** The name that the entry had in its directory. */
export function nameBeforeDeletion({ path }: DeletionRecord): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

/** Sorts the deletions from one directory by name, and those of one name by age. */
export function deletionListCursorOf(record: DeletionRecord): string {
  return `${nameBeforeDeletion(record)}/${retainedDeletionName(record)}`;
}

/**
 * A digest of everything that determines who may access, list and change a directory. Policies match paths, so under an
 * authorizer it covers the policies and the directory's path as well.
 */
export function permissionsDigestOf(tree: InodeTree, directory: Directory): Uint8Array {
  const levels: unknown[] = [];
  for (let at: Directory | null = directory; at !== null; at = at.parent) {
    const entries = aclOf(tree, at).entries.filter(({ scope }) => scope === AclScope.ACCESS);
    levels.push([at.owner, at.group, at.mode, entries.map(({ type, name, access }) => [type, name, access])]);
  }
  if (tree.authorizer !== undefined) levels.push(tree.authorizer.digest, pathOf(directory));
  return blake3(Buffer.from(JSON.stringify(levels)));
}

/** A key of DELETIONS_BY_PARENT. */
export function deletionsByParentKey({ keys }: InodeTree, parentId: number, cursor: string): Uint8Array {
  const key = new ByteWriter(64);
  key.bytes(keys.from(TablePrefix.DELETIONS_BY_PARENT, parentId));
  key.utf8(cursor);
  return key.written();
}

/** Undefined unless this inode itself was deleted, and is retained. */
export function findRetainedDeletion(tree: InodeTree, id: number): RetainedDeletion | undefined {
  const inode = tree.byIdOrRetained(id);
  if (inode?.parent?.id !== RETAINED_DELETIONS_ROOT_ID) return undefined;
  const row = tree.store.get(tree.keys.ofInode(TablePrefix.DELETIONS, id)) as Uint8Array;
  return { inode, record: decodeDeletionRecord(new ByteReader(row), row.length) };
}

/** The entry of this name that was last deleted from a directory. */
export function findLastDeletedEntry(tree: InodeTree, parentId: number, name: string): RetainedDeletion | undefined {
  // "0" follows the slash.
  const [from, to] = [
    deletionsByParentKey(tree, parentId, `${name}/`),
    deletionsByParentKey(tree, parentId, `${name}0`),
  ];
  return readIndex(tree, from, to, 1, true)[0];
}

/** At most `limit` entries that were deleted from a directory, after a cursor. */
export function listDeletedFromDirectory(
  tree: InodeTree,
  parentId: number,
  after: string,
  limit: number,
): RetainedDeletion[] {
  const to = tree.keys.to(TablePrefix.DELETIONS_BY_PARENT, parentId);
  return readIndex(tree, deletionsByParentKey(tree, parentId, `${after}\0`), to, limit, false);
}

function readIndex(
  tree: InodeTree,
  from: Uint8Array,
  to: Uint8Array,
  limit: number,
  reverse: boolean,
): RetainedDeletion[] {
  const ids: number[] = [];
  tree.store.range(from, to, (_key, value) => ids.push(new ByteReader(value).varint64()) < limit, reverse);
  return ids.map((id) => findRetainedDeletion(tree, id) as RetainedDeletion);
}

/** The `limit` oldest entries; or with `before`, the newest ones whose `retainedDeletionName` is less. */
export function listRetainedDeletions(tree: InodeTree, limit: number, before?: string): RetainedDeletion[] {
  const root = tree.retainedRoot();
  if (root === undefined) return [];
  const { keys, store } = tree;
  const to = before === undefined ? keys.to(TablePrefix.ENTRIES, root.id) : keys.entry(root.id, before);
  const ids: number[] = [];
  const add = (key: Uint8Array, row: Uint8Array): boolean =>
    ids.push(tree.peek(root, entryNameInRowKey(key), row).id) < limit;
  store.range(keys.from(TablePrefix.ENTRIES, root.id), to, add, before !== undefined);
  return ids.map((id) => findRetainedDeletion(tree, id) as RetainedDeletion);
}
