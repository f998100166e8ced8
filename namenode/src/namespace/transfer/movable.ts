import { failure } from '@rfs/protocol/exceptions';
import type { OwnedRange } from '../../generated/mounts.js';
import { type Directory, type Inode, InodeFlag, InodeKind, NO_QUOTA, pathOf } from '../inodes/inode.js';
import { isWhole } from '../mounts/hash-ranges.js';
import type { Refusal } from '../refusal.js';
import { isBeingReencrypted, zoneAt } from '../tree/encryption.js';
import type { Tree } from '../tree/tree.js';

/** The refusal of something that needs one nameservice. `why` ends with the next step. */
export function needsOneNameservice(why: string): Refusal {
  return failure('IOException', `This is not supported across nameservices: ${why}`);
}

/** Refuses to divide a directory whose quotas, snapshots or key need all that is below it. */
export function checkDivisible(directory: Directory): Refusal | undefined {
  const { namespaceQuota, spaceQuota, typeQuotas, flags } = directory;
  const because = (what: string, step: string): Refusal =>
    needsOneNameservice(`${pathOf(directory)} ${what}. Move it as a whole${step}`);
  if (namespaceQuota !== NO_QUOTA || spaceQuota !== NO_QUOTA || typeQuotas.length > 0) {
    return because('has a quota', ', or clear the quota');
  }
  if ((flags & InodeFlag.SNAPSHOTTABLE) !== 0) return snapshottable(pathOf(directory));
  return (flags & InodeFlag.ENCRYPTION_ZONE) === 0 ? undefined : because('is an encryption zone', '');
}

/** Refuses to move a range of a directory's entries. */
export function checkRangeMovable(tree: Tree, directory: Directory, range: OwnedRange): Refusal | undefined {
  return isWhole(range) ? checkMovable(tree, directory) : checkDivisible(directory);
}

/** Refuses to give an inode to another group while work of this group depends on it. */
export function checkMovable(tree: Tree, inode: Inode): Refusal | undefined {
  if (inode.kind !== InodeKind.DIRECTORY) return undefined;
  if ((inode.flags & InodeFlag.SNAPSHOTTABLE) !== 0) return snapshottable(describe(tree, inode));
  const zone = zoneAt(tree, inode);
  if (zone === undefined || !isBeingReencrypted(zone)) return undefined;
  return needsOneNameservice(`${describe(tree, inode)} is being re-encrypted. Wait until that has ended`);
}

/** The refusal for something that a snapshot has. */
export function inSnapshot(path: string): Refusal {
  return needsOneNameservice(`a snapshot has ${path}. Copy it, or delete the snapshot`);
}

/** The path of an inode that was decoded without its parent. */
export function describe(tree: Tree, { id, name }: Inode): string {
  const attached = tree.byId(id);
  return attached === undefined ? name : pathOf(attached);
}

function snapshottable(path: string): Refusal {
  return needsOneNameservice(
    `${path} is snapshottable. Delete its snapshots, and run "rfs dfsadmin -disallowSnapshot" on it`,
  );
}
