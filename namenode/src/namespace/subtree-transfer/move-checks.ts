import { failure } from '@rfs/protocol/exceptions';
import type { OwnedRange } from '../../generated/mounts.js';
import { SnapshotCopyOnWrite } from '../batch/copy-on-write.js';
import { type Directory, type Inode, InodeFlag, InodeKind, pathOf } from '../inodes/inode.js';
import { NO_SNAPSHOT_SPANS } from '../inodes/snapshot-spans.js';
import { isFullHashRange } from '../mounts/hash-ranges.js';
import { hasQuota } from '../quotas/quota.js';
import type { Refusal } from '../refusal.js';
import { isBeingReencrypted, zoneRootedAt } from '../tree/encryption.js';
import type { InodeTree } from '../tree/tree.js';

/** The refusal of an operation that requires a single nameservice. `why` ends with advice on what to do. */
export function needsOneNameserviceRefusal(why: string): Refusal {
  return failure('IOException', `This is not supported across nameservices: ${why}`, 'NEEDS_ONE_NAMESERVICE');
}

/**
 * Refuses to divide a directory whose quotas, snapshots or encryption zone require its whole subtree in one
 * nameservice.
 */
export function checkDivisibleAcrossNameservices(directory: Directory): Refusal | undefined {
  const { flags } = directory;
  const because = (what: string, step: string): Refusal =>
    needsOneNameserviceRefusal(`${pathOf(directory)} ${what}. Move it as a whole${step}`);
  if (hasQuota(directory)) return because('has a quota', ', or clear the quota');
  if ((flags & InodeFlag.SNAPSHOTTABLE) !== 0) return snapshottable(pathOf(directory));
  return (flags & InodeFlag.ENCRYPTION_ZONE) === 0 ? undefined : because('is an encryption zone', '');
}

/** Refuses to move a range of a directory's entries. */
export function checkHashRangeMovable(tree: InodeTree, directory: Directory, range: OwnedRange): Refusal | undefined {
  return (
    (isFullHashRange(range)
      ? checkMovableAcrossNameservices(tree, directory)
      : checkDivisibleAcrossNameservices(directory)) ?? checkNotVisibleInSnapshot(tree, directory)
  );
}

/**
 * Refuses to move an inode to another nameservice while snapshots or a re-encryption in this nameservice depend on it.
 */
export function checkMovableAcrossNameservices(tree: InodeTree, inode: Inode): Refusal | undefined {
  const kept = checkNotKeptByFormerSnapshots(tree, inode);
  if (kept !== undefined || inode.kind !== InodeKind.DIRECTORY) return kept;
  if ((inode.flags & InodeFlag.SNAPSHOTTABLE) !== 0) return snapshottable(describe(tree, inode));
  const zone = zoneRootedAt(tree, inode);
  if (zone === undefined || !isBeingReencrypted(zone)) return undefined;
  return needsOneNameserviceRefusal(
    `${describe(tree, inode)} is being re-encrypted. Wait until the re-encryption has finished`,
  );
}

/** Refuses an inode whose rows a snapshot sees. It may have been renamed out of the snapshottable directory since. */
export function checkNotVisibleInSnapshot(tree: InodeTree, inode: Inode): Refusal | undefined {
  const seen = new SnapshotCopyOnWrite(tree).visibilityOfRows(inode);
  return tree.snapshots.newestIn(seen) > 0 ? inSnapshot(pathOf(inode)) : undefined;
}

/** An inode that was itself renamed out of a snapshottable directory still shares its rows with the snapshots there. */
export function checkNotKeptByFormerSnapshots(tree: InodeTree, inode: Inode): Refusal | undefined {
  if ((inode.flags & InodeFlag.MOVED) === 0) return undefined;
  const { anywhere } = new SnapshotCopyOnWrite(tree).visibilityBelow(inode, NO_SNAPSHOT_SPANS);
  return tree.snapshots.newestIn(anywhere) > 0 ? inSnapshot(describe(tree, inode)) : undefined;
}

function inSnapshot(path: string): Refusal {
  return needsOneNameserviceRefusal(`a snapshot has ${path}. Copy the files instead, or delete the snapshot`);
}

/** The path of an inode that was decoded without its parent. */
function describe(tree: InodeTree, { id, name }: Inode): string {
  const attached = tree.byId(id);
  return attached === undefined ? name : pathOf(attached);
}

function snapshottable(path: string): Refusal {
  return needsOneNameserviceRefusal(
    `${path} is snapshottable. Delete its snapshots, and run "rfs dfsadmin -disallowSnapshot" on it`,
  );
}
