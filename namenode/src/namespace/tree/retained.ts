// With rfs.delete.retention, a deleted inode is moved below a second root, which no path resolves to. So its blocks,
// attributes and snapshots are treated as after a rename, and the totals of that root are the space of all retained
// entries. Its entries are named by the log index of their deletion, so the oldest comes first.

import { ByteReader, ByteWriter } from '@rfs/base/bytes';
import { blake3 } from '@rfs/base/checksum';
import { AclScope } from '@rfs/protocol/attributes';
import { type DeletionRecord, decodeDeletionRecord } from '../../generated/command.js';
import { type Directory, type Inode, pathOf, RETAINED_ROOT_ID } from '../inodes/inode.js';
import { nameInKey, Table } from '../rows/keys.js';
import { aclOf } from './attributes.js';
import type { Tree } from './tree.js';

/** An entry of the root of retained inodes. */
export interface Retained {
  readonly inode: Inode;
  readonly record: DeletionRecord;
}

/** The name of an entry in the root of retained inodes. */
export function retainedName({ index }: DeletionRecord): string {
  return index.toString(16).padStart(14, '0');
}

/** The name that the entry had in its directory. */
export function formerName({ path }: DeletionRecord): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

/** Sorts the deletions from one directory by name, and those of one name by age. */
export function cursorOf(record: DeletionRecord): string {
  return `${formerName(record)}/${retainedName(record)}`;
}

/**
 * A digest of everything that determines who may access, list and change a directory. Policies match paths, so under an
 * authorizer it covers the policies and the directory's path as well.
 */
export function permissionsDigestOf(tree: Tree, directory: Directory): Uint8Array {
  const levels: unknown[] = [];
  for (let at: Directory | null = directory; at !== null; at = at.parent) {
    const entries = aclOf(tree, at).entries.filter(({ scope }) => scope === AclScope.ACCESS);
    levels.push([at.owner, at.group, at.mode, entries.map(({ type, name, access }) => [type, name, access])]);
  }
  if (tree.authorizer !== undefined) levels.push(tree.authorizer.digest, pathOf(directory));
  return blake3(Buffer.from(JSON.stringify(levels)));
}

/** A key of DELETIONS_BY_PARENT. */
export function byParentKey({ keys }: Tree, parentId: number, cursor: string): Uint8Array {
  const key = new ByteWriter(64);
  key.bytes(keys.from(Table.DELETIONS_BY_PARENT, parentId));
  key.utf8(cursor);
  return key.written();
}

/** Undefined unless this inode itself was deleted, and is retained. */
export function retainedById(tree: Tree, id: number): Retained | undefined {
  const inode = tree.byIdOrRetained(id);
  if (inode?.parent?.id !== RETAINED_ROOT_ID) return undefined;
  const row = tree.store.get(tree.keys.ofInode(Table.DELETIONS, id)) as Uint8Array;
  return { inode, record: decodeDeletionRecord(new ByteReader(row), row.length) };
}

/** The entry of this name that was last deleted from a directory. */
export function lastDeleted(tree: Tree, parentId: number, name: string): Retained | undefined {
  // "0" follows the slash.
  const [from, to] = [byParentKey(tree, parentId, `${name}/`), byParentKey(tree, parentId, `${name}0`)];
  return readIndex(tree, from, to, 1, true)[0];
}

/** At most `limit` entries that were deleted from a directory, after a cursor. */
export function deletedFrom(tree: Tree, parentId: number, after: string, limit: number): Retained[] {
  const to = tree.keys.to(Table.DELETIONS_BY_PARENT, parentId);
  return readIndex(tree, byParentKey(tree, parentId, `${after}\0`), to, limit, false);
}

function readIndex(tree: Tree, from: Uint8Array, to: Uint8Array, limit: number, reverse: boolean): Retained[] {
  const ids: number[] = [];
  tree.store.range(from, to, (_key, value) => ids.push(new ByteReader(value).varint64()) < limit, reverse);
  return ids.map((id) => retainedById(tree, id) as Retained);
}

/** The `limit` oldest entries; or with `before`, the newest ones whose `retainedName` is less. */
export function retainedEntries(tree: Tree, limit: number, before?: string): Retained[] {
  const root = tree.retainedRoot();
  if (root === undefined) return [];
  const { keys, store } = tree;
  const to = before === undefined ? keys.to(Table.ENTRIES, root.id) : keys.entry(root.id, before);
  const ids: number[] = [];
  const add = (key: Uint8Array, row: Uint8Array): boolean => ids.push(tree.peek(root, nameInKey(key), row).id) < limit;
  store.range(keys.from(Table.ENTRIES, root.id), to, add, before !== undefined);
  return ids.map((id) => retainedById(tree, id) as Retained);
}
