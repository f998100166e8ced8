import { isStriped } from '@rfs/protocol/erasure-coding';
import { type Directory, type File, type Inode, InodeKind } from './inode.js';
import {
  addToLengthAndSpace,
  areLengthAndSpaceZero,
  BYTE_TOTAL_CARRY_BASE,
  type LengthAndSpaceTotals,
  mergeLengthAndSpace,
  StoragePolicyUsage,
  totalLengthBytes,
  totalSpaceConsumed,
} from './length-and-space-totals.js';

/** The maximum file size in bytes. One change of a total is less than twice this value. */
export const MAX_FILE_BYTES = 2 ** 51;

/** The id for totals that belong to no policy: the bytes by which open files may still grow. */
const GROWTH = 0;

/**
 * This number plus a storage policy is the id for totals of the blocks that only snapshots still have. They are not
 * part of the other totals, and all ancestors count them, regardless of their own policies.
 */
export const SNAPSHOT_ONLY_USAGE_ID_BASE = 0x80;
/** The id for the number of inodes that only snapshots still have. The number is stored as a length. */
export const SNAPSHOT_ONLY_INODES_USAGE_ID = 0xff;

/**
 * The space of a file's blocks with all replicas or parity, as quotas count it. The result is limited to the largest
 * value that can be added to a sum.
 */
export function spaceConsumedOf(file: File): number {
  const { redundancy, reservedBytes, parityBytes } = file;
  return Math.min(
    isStriped(redundancy) ? reservedBytes + parityBytes : reservedBytes * redundancy,
    BYTE_TOTAL_CARRY_BASE - 1,
  );
}

/** A file's contribution to the totals of its ancestors. */
export class FileQuotaUsage {
  readonly lengthBytes: number;
  readonly spaceBytes: number;
  readonly growthBytes: number;
  readonly policy: number;

  constructor(file: File) {
    this.lengthBytes = file.lengthBytes;
    this.spaceBytes = spaceConsumedOf(file);
    this.growthBytes = file.reservedBytes - file.lengthBytes;
    this.policy = file.storagePolicy;
  }

  equals(other: FileQuotaUsage): boolean {
    return (
      this.lengthBytes === other.lengthBytes &&
      this.spaceBytes === other.spaceBytes &&
      this.growthBytes === other.growthBytes &&
      this.policy === other.policy
    );
  }
}

/** Adds an inode and everything below it (1) to the totals of all directories above, or subtracts them (-1). */
export function adjustAncestorTotals(inode: Inode, sign: 1 | -1): void {
  const share = inode.kind === InodeKind.FILE ? new FileQuotaUsage(inode) : undefined;
  for (let at = inode.parent; at !== null; at = at.parent) {
    if (inode.kind === InodeKind.DIRECTORY) {
      at.fileCount += sign * inode.fileCount;
      at.directoryCount += sign * (inode.directoryCount + 1);
      mergeLengthAndSpace(at, inode, sign);
    } else at.fileCount += sign;
    if (share !== undefined) addToLengthAndSpace(at, sign * share.lengthBytes, sign * share.spaceBytes);
  }
  if (inode.kind === InodeKind.DIRECTORY) countDirectory(inode, sign);
  else if (share !== undefined) countFile(inode.parent as Directory, share, sign);
}

/** Adds a file's share (1) to the totals by policy of `from` and all directories above it, or subtracts it (-1). */
function countFile(from: Directory, share: FileQuotaUsage, sign: 1 | -1): void {
  const { policy, lengthBytes, growthBytes, spaceBytes } = share;
  countBytes(from, policy, sign * lengthBytes, sign * growthBytes, sign * spaceBytes);
}

/** Updates the totals by policy for a file whose contribution has changed. */
export function updateStoragePolicyUsage(from: Directory, before: FileQuotaUsage, after: FileQuotaUsage): void {
  if (before.policy !== after.policy) {
    countFile(from, before, -1);
    countFile(from, after, 1);
    return;
  }
  const length = after.lengthBytes - before.lengthBytes;
  countBytes(from, after.policy, length, after.growthBytes - before.growthBytes, after.spaceBytes - before.spaceBytes);
}

function countBytes(from: Directory, own: number, length: number, growth: number, space: number): void {
  if (length === 0 && growth === 0 && space === 0) return;
  let policy = own;
  for (let at: Directory | null = from; at !== null; at = at.parent) {
    if (growth !== 0) addPolicyUsage(at, GROWTH, growth, 0);
    if (policy === 0) policy = at.storagePolicy;
    else addPolicyUsage(at, policy, length + growth, space);
  }
}

/**
 * Adds a directory's totals by policy to those of the directories above. These totals cover all descendants that have
 * their own policy.
 */
function countDirectory(directory: Directory, sign: 1 | -1): void {
  const from = directory.parent as Directory;
  for (const sums of directory.byPolicy) {
    for (let at: Directory | null = from; at !== null; at = at.parent) mergePolicyUsage(at, sums.policy, sums, sign);
  }
  adjustInheritedPolicyUsage(directory, sign);
}

/** Adds (1) or subtracts (-1) the totals of the descendants that inherit the directory's policy. */
export function adjustInheritedPolicyUsage(directory: Directory, sign: 1 | -1): void {
  let policy = directory.storagePolicy;
  let rest: LengthAndSpaceTotals | undefined;
  for (let at = directory.parent; at !== null; at = at.parent) {
    if (policy === 0) {
      policy = at.storagePolicy;
      continue;
    }
    rest ??= inheritedPolicyUsageOf(directory);
    mergePolicyUsage(at, policy, rest, sign);
  }
}

/** The totals of the descendants that inherit the directory's policy, as opposed to one that is set further down. */
export function inheritedPolicyUsageOf(directory: Directory): LengthAndSpaceTotals {
  const rest = new StoragePolicyUsage(0);
  mergeLengthAndSpace(rest, directory, 1);
  for (const sums of directory.byPolicy) {
    if (sums.policy < SNAPSHOT_ONLY_USAGE_ID_BASE) mergeLengthAndSpace(rest, sums, sums.policy === GROWTH ? 1 : -1);
  }
  return rest;
}

/** The bytes by which the open files below a directory may still grow. */
export function growthBytesOf({ byPolicy: [first] }: Directory): number {
  return first?.policy === GROWTH ? totalLengthBytes(first) : 0;
}

/** The number of inodes below a directory that only snapshots still have. */
export function snapshotOnlyInodeCountOf({ byPolicy }: Directory): number {
  const last = byPolicy.at(-1);
  return last?.policy === SNAPSHOT_ONLY_INODES_USAGE_ID ? totalLengthBytes(last) : 0;
}

/** The space of the blocks below a directory that only snapshots still have. */
export function snapshotOnlySpace({ byPolicy }: Directory): number {
  let space = 0;
  for (const sums of byPolicy) if (sums.policy >= SNAPSHOT_ONLY_USAGE_ID_BASE) space += totalSpaceConsumed(sums);
  return space;
}

/** The length of the blocks below a directory that only snapshots still have. */
export function snapshotOnlyLength({ byPolicy }: Directory): number {
  let length = 0;
  for (const sums of byPolicy) {
    if (sums.policy >= SNAPSHOT_ONLY_USAGE_ID_BASE && sums.policy !== SNAPSHOT_ONLY_INODES_USAGE_ID)
      length += totalLengthBytes(sums);
  }
  return length;
}

/** Adds to the directory's totals for a policy id. */
export function addPolicyUsage(directory: Directory, policy: number, lengthBytes: number, spaceBytes: number): void {
  const sums = getOrCreatePolicyUsage(directory, policy);
  addToLengthAndSpace(sums, lengthBytes, spaceBytes);
  removeIfZero(directory, sums);
}

/** Adds other totals (1) to the directory's totals for a policy id, or subtracts them (-1). */
export function mergePolicyUsage(
  directory: Directory,
  policy: number,
  others: LengthAndSpaceTotals,
  sign: 1 | -1,
): void {
  const sums = getOrCreatePolicyUsage(directory, policy);
  mergeLengthAndSpace(sums, others, sign);
  removeIfZero(directory, sums);
}

function getOrCreatePolicyUsage(directory: Directory, policy: number): StoragePolicyUsage {
  const { byPolicy } = directory;
  for (const known of byPolicy) if (known.policy === policy) return known;
  const made = new StoragePolicyUsage(policy);
  directory.byPolicy = byPolicy.length === 0 ? [made] : [...byPolicy, made].sort((a, b) => a.policy - b.policy);
  return made;
}

function removeIfZero(directory: Directory, sums: StoragePolicyUsage): void {
  if (areLengthAndSpaceZero(sums)) directory.byPolicy = directory.byPolicy.filter((other) => other !== sums);
}
