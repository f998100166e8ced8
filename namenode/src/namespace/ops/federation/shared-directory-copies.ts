import { assert } from '@rfs/base/assert';
import type { EntryRecord, InodeRecord } from '../../../generated/mounts.js';
import { deleteAttributeRows, putAttributeRows, putZoneRow } from '../../batch/attribute-rows.js';
import type { NamespaceBatchView } from '../../batch/batch-view.js';
import { Directory, InodeFlag, NO_QUOTA } from '../../inodes/inode.js';
import { NO_SNAPSHOT_SPANS } from '../../inodes/snapshot-spans.js';
import { inodeIdOfTransferRecord, inodeOfRow, toInodeTransferRecord } from '../../subtree-transfer/inode-records.js';

/**
 * Creates this nameservice's copy of a shared directory, unless it exists. Records no event, because no user made a
 * change.
 */
export function createSharedDirectoryCopy(view: NamespaceBatchView, record: EntryRecord): void {
  const { id, mode, mtimeMs } = inodeOfRow((record.inode as InodeRecord).row);
  if (view.tree.byId(id) !== undefined) return;
  const parent = view.tree.byId(record.parent) as Directory;
  keepingTime(parent, () =>
    view.link(new Directory(id, parent, record.name, mode, 0, 0, mtimeMs), parent, record.name),
  );
}

/** Removes the copy of a directory that is no longer shared. */
export function removeSharedDirectoryCopy(view: NamespaceBatchView, directory: Directory): void {
  assert(directory.childCount === 0, 'a group that does not own a directory has entries in it');
  deleteAttributeRows(view, directory, NO_SNAPSHOT_SPANS);
  keepingTime(directory.parent as Directory, () => view.unlink(directory));
  view.tree.drop(directory);
  view.deleteInodeIndex(directory.id);
}

/** Copies the attributes that permission checks and new entries depend on. */
export function copySharedDirectoryAttributes(view: NamespaceBatchView, record: EntryRecord): void {
  const directory = view.tree.byId(inodeIdOfTransferRecord(record)) as Directory;
  const wanted = record.inode as InodeRecord;
  if (attributesOf(wanted) === attributesOf(toInodeTransferRecord(view.tree, directory))) return;
  const { mode, storagePolicy, ecPolicy } = inodeOfRow(wanted.row) as Directory;
  directory.mode = mode;
  directory.owner = view.intern(wanted.owner);
  directory.group = view.intern(wanted.group);
  directory.ecPolicy = ecPolicy;
  directory.flags =
    ecPolicy === null ? directory.flags & ~InodeFlag.HAS_EC_POLICY : directory.flags | InodeFlag.HAS_EC_POLICY;
  putAttributeRows(view, directory, wanted);
  view.setDirectoryPolicy(directory, storagePolicy);
  view.save(directory);
}

/**
 * Sets the attributes that only the owner of an undivided directory has: quotas and the encryption zone. Without a
 * record, they are removed.
 */
export function setQuotasAndZone(
  view: NamespaceBatchView,
  directory: Directory,
  record: InodeRecord | undefined,
): void {
  const from = record && (inodeOfRow(record.row) as Directory);
  directory.namespaceQuota = from?.namespaceQuota ?? NO_QUOTA;
  directory.spaceQuota = from?.spaceQuota ?? NO_QUOTA;
  directory.typeQuotas = from?.typeQuotas ?? [];
  putZoneRow(view, directory, record?.zone);
  view.save(directory);
}

/** A fingerprint of the attributes, which is equal for two records if `copySharedDirectoryAttributes` has nothing to do. */
function attributesOf({ row, owner, group, acl, xattrs }: InodeRecord): string {
  const { mode, storagePolicy, ecPolicy } = inodeOfRow(row) as Directory;
  const rows = [acl, xattrs].map((bytes) => bytes && Buffer.from(bytes).toString('latin1'));
  return JSON.stringify([mode, owner, group, storagePolicy, ecPolicy?.id, rows]);
}

function keepingTime(directory: Directory, change: () => void): void {
  const { mtimeMs } = directory;
  change();
  directory.mtimeMs = mtimeMs;
}
