import { StorageTypeProto as StorageType } from '@rfs/protocol/messages';
import { type Directory, type File, type Inode, InodeKind } from '../inodes/inode.js';
import { totalLengthBytes, totalSpaceConsumed } from '../inodes/length-and-space-totals.js';
import { storagePolicyById, storagePolicyOf } from '../inodes/storage-policies.js';
import {
  inheritedPolicyUsageOf,
  SNAPSHOT_ONLY_INODES_USAGE_ID,
  SNAPSHOT_ONLY_USAGE_ID_BASE,
  spaceConsumedOf,
} from '../inodes/usage.js';

/**
 * The types that can have quotas, in HDFS's order: all types that are not transient
 * (StorageType.getTypesSupportingQuota).
 */
export const QUOTA_STORAGE_TYPES: readonly StorageType[] = [
  StorageType.SSD,
  StorageType.DISK,
  StorageType.ARCHIVE,
  StorageType.PROVIDED,
  StorageType.NVDIMM,
];

/**
 * The bytes on storages of each type, including all replicas, as the storage policies require. Files without a policy
 * are not counted (FSDirectory.getStorageTypeDeltas).
 */
export class StorageTypeSpaces {
  private readonly bytes = [0, 0, 0, 0, 0, 0, 0];

  /** `type` is a number of StorageTypeProto. */
  of(type: number): number {
    return this.bytes[type] as number;
  }

  /**
   * Adds files with a policy, or subtracts them if the numbers are negative. `onceBytes` counts one replica, and
   * `spaceBytes` all replicas. The first replica is on the policy's first type, and all others are on its last type.
   */
  add(policy: number, onceBytes: number, spaceBytes: number): this {
    if (policy === 0) return this;
    const { types } = storagePolicyById(policy);
    const last = types[types.length - 1] as StorageType;
    const first = types[0] === StorageType.RAM_DISK ? last : (types[0] as StorageType);
    (this.bytes[first] as number) += onceBytes;
    (this.bytes[last] as number) += spaceBytes - onceBytes;
    return this;
  }

  /**
   * Adds an inode and everything below it. With `kept`, snapshot-only data is included. `policy` applies to descendants
   * without their own policy.
   */
  addTree(inode: Inode, policy: number, sign: 1 | -1 = 1, kept = true): this {
    if (inode.kind === InodeKind.FILE)
      return this.add(policy, sign * inode.reservedBytes, sign * spaceConsumedOf(inode));
    if (inode.kind !== InodeKind.DIRECTORY) return this;
    const rest = inheritedPolicyUsageOf(inode);
    this.add(policy, sign * totalLengthBytes(rest), sign * totalSpaceConsumed(rest));
    for (const sums of inode.byPolicy) {
      if (sums.policy === SNAPSHOT_ONLY_INODES_USAGE_ID || (sums.policy >= SNAPSHOT_ONLY_USAGE_ID_BASE && !kept))
        continue;
      this.add(
        sums.policy % SNAPSHOT_ONLY_USAGE_ID_BASE,
        sign * totalLengthBytes(sums),
        sign * totalSpaceConsumed(sums),
      );
    }
    return this;
  }
}

/** The bytes on each type of storage, at and below an inode. With `kept`, snapshot-only data is included. */
export function storageTypeSpacesOf(inode: Inode, kept = true): StorageTypeSpaces {
  return new StorageTypeSpaces().addTree(inode, storagePolicyOf(inode), 1, kept);
}

/** True when this directory or one above it has a quota by storage type. */
export function hasTypeQuota(directory: Directory): boolean {
  for (let at: Directory | null = directory; at !== null; at = at.parent) if (at.typeQuotas.length > 0) return true;
  return false;
}

/** What a change of a file adds to each type; undefined when no quota needs it. */
export function growthByStorageType(file: File, onceBytes: number, spaceBytes: number): StorageTypeSpaces | undefined {
  return hasTypeQuota(file.parent)
    ? new StorageTypeSpaces().add(storagePolicyOf(file), onceBytes, spaceBytes)
    : undefined;
}
