import { HINT_LINE } from '@rfs/base/failure';
import { spaceConsumedByBlock } from '@rfs/protocol/erasure-coding';
import { failure } from '@rfs/protocol/exceptions';
import { storageTypeName } from '@rfs/protocol/messages';
import { type Directory, type File, pathOf } from '../inodes/inode.js';
import { totalSpaceConsumed } from '../inodes/length-and-space-totals.js';
import { snapshotOnlyInodeCountOf, snapshotOnlySpace } from '../inodes/usage.js';
import type { Refusal } from '../refusal.js';
import { growthByStorageType, type StorageTypeSpaces, storageTypeSpacesOf } from './storage-type-spaces.js';

export function hasQuota({ namespaceQuota, spaceQuota, typeQuotas }: Directory): boolean {
  return namespaceQuota >= 0 || spaceQuota >= 0 || typeQuotas.length > 0;
}

/** The number that a directory's name quota limits. It includes the directory, and the inodes that only snapshots have. */
export function nameQuotaUsage(directory: Directory): number {
  return directory.fileCount + directory.directoryCount + 1 + snapshotOnlyInodeCountOf(directory);
}

/** The bytes that a directory's space quota limits. They include the blocks that only snapshots have. */
export function spaceQuotaUsage(directory: Directory): number {
  return totalSpaceConsumed(directory) + snapshotOnlySpace(directory);
}

/**
 * Checks every quota from `from` up to the root, or up to `common` (not included): a move does not change the totals
 * from there on (FSDirectory.verifyQuota). The namespace quota counts the directory itself.
 */
export function checkQuota(
  from: Directory,
  inodes: number,
  spaceBytes: number,
  common: Directory | null = null,
  byType?: StorageTypeSpaces,
): Refusal | undefined {
  for (let at: Directory | null = from; at !== null && at !== common; at = at.parent) {
    if (inodes > 0 && at.namespaceQuota >= 0) {
      const used = nameQuotaUsage(at) + inodes;
      if (used > at.namespaceQuota) {
        return failure(
          'NSQuotaExceededException',
          `The NameSpace quota (directories and files) of directory ${pathOf(at)} is exceeded: ` +
            `quota=${at.namespaceQuota} file count=${used}`,
        );
      }
    }
    if (spaceBytes > 0 && at.spaceQuota >= 0) {
      const used = spaceQuotaUsage(at) + spaceBytes;
      if (used > at.spaceQuota) {
        return failure(
          'DSQuotaExceededException',
          `The DiskSpace quota of ${pathOf(at)} is exceeded: quota = ${at.spaceQuota} B = ${withUnit(at.spaceQuota)} ` +
            `but diskspace consumed = ${used} B = ${withUnit(used)}`,
        );
      }
    }
    const full = byType === undefined ? undefined : checkTypeQuotas(at, byType);
    if (full !== undefined) return full;
  }
  return undefined;
}

/**
 * Checks the quotas for several new inodes, each one below the previous one. As in HDFS, the refusal counts up to the
 * first one that exceeds a quota.
 */
export function checkQuotaForNewInodes(from: Directory, inodes: number): Refusal | undefined {
  if (checkQuota(from, inodes, 0) === undefined) return undefined;
  for (let count = 1; ; count++) {
    const refusal = checkQuota(from, count, 0);
    if (refusal !== undefined) return refusal;
  }
}

/** Checks the quotas for more bytes in a file, with their replicas or parity. A hint follows HDFS's refusal. */
export function checkQuotaForFileGrowth(file: File, bytes: number): Refusal | undefined {
  const space = bytes > 0 ? spaceConsumedByBlock(file.redundancy, bytes) : 0;
  const refusal = checkQuota(file.parent, 0, space, null, growthByStorageType(file, bytes, space));
  if (refusal === undefined) return undefined;
  const reserved = withUnit(spaceConsumedByBlock(file.redundancy, file.blockCapacityBytes));
  return failure(
    refusal.code,
    `${refusal.message}${HINT_LINE}Until it is closed, a file reserves a whole block with its replicas or parity: ${reserved} for this one`,
  );
}

/** DirectoryWithQuotaFeature.verifyQuotaByStorageType */
function checkTypeQuotas(directory: Directory, more: StorageTypeSpaces): Refusal | undefined {
  for (const { type, bytes } of directory.typeQuotas) {
    if (more.of(type) <= 0) continue;
    const used = storageTypeSpacesOf(directory).of(type) + more.of(type);
    if (used <= bytes) continue;
    return failure(
      'QuotaByStorageTypeExceededException',
      `Quota by storage type : ${storageTypeName(type)} on path : ${pathOf(directory)} is exceeded. ` +
        `quota = ${withUnit(bytes)} but space consumed = ${withUnit(used)}`,
    );
  }
  return undefined;
}

const UNITS: readonly (readonly [number, string])[] = [
  [2 ** 60, 'E'],
  [2 ** 50, 'P'],
  [2 ** 40, 'T'],
  [2 ** 30, 'G'],
  [2 ** 20, 'M'],
  [2 ** 10, 'K'],
];

/** StringUtils.TraditionalBinaryPrefix.long2String with the unit "B" and two decimals. */
function withUnit(bytes: number): string {
  for (const [size, symbol] of UNITS) {
    if (bytes < size) continue;
    const places = bytes % size === 0 ? String(bytes / size) : (bytes / size).toFixed(2);
    return `${places} ${symbol}B`;
  }
  return `${bytes} B`;
}
