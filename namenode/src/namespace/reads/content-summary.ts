import { MAX_LONG } from '@rfs/base/bytes';
import { type Failure, isFailure } from '@rfs/base/failure';
import type { StoreReader } from '@rfs/base/store';
import { type ExceptionCode, failure } from '@rfs/protocol/exceptions';
import type { StorageTypeProto } from '@rfs/protocol/messages';
import { type Directory, DOT_SNAPSHOT_ID, type File, type Inode, InodeKind, NO_QUOTA } from '../inodes/inode.js';
import { totalLengthBytes, totalSpaceConsumed } from '../inodes/length-and-space-totals.js';
import { ecPolicyOf, inheritedEcPolicy } from '../inodes/redundancy.js';
import { snapshotOnlyInodeCountOf, snapshotOnlySpace, spaceConsumedOf } from '../inodes/usage.js';
import { Access } from '../permissions/access.js';
import type { Caller } from '../permissions/caller.js';
import { checkAccess } from '../permissions/permissions.js';
import { PathResolutionMode, resolvePath } from '../permissions/resolve.js';
import { SubtreeAccessScan } from '../permissions/subtree-scan.js';
import { hasQuota } from '../quotas/quota.js';
import { QUOTA_STORAGE_TYPES, storageTypeSpacesOf } from '../quotas/storage-type-spaces.js';
import type { InodeTree } from '../tree/tree.js';
import { type SnapshotContentScopes, snapshotContentScopes } from './snapshots/snapshot-summary.js';

/** The namespace quota of the root until another one is set. */
const ROOT_QUOTA = MAX_LONG;

/** The totals of a tree, including its top (ContentSummaryProto). */
export interface ContentSummary {
  readonly lengthBytes: number;
  readonly fileCount: number;
  readonly directoryCount: number;
  readonly spaceBytes: number;
  /** NO_QUOTA when there is no quota. */
  readonly namespaceQuota: number;
  readonly spaceQuota: number;
  readonly types: readonly StorageTypeQuotaUsage[];
  /** "Replicated" for a replicated file, and empty for a directory without a policy (getErasureCodingPolicyName). */
  readonly ecPolicyName: string;
  /**
   * Snapshots that may contain additional content of the path, for SnapshotOnlyContentSummary. Undefined for a path that is itself
   * in a snapshot.
   */
  readonly snapshots: SnapshotContentScopes | undefined;
}

/** The used bytes on storages of a type, and the quota. */
export interface StorageTypeQuotaUsage {
  readonly type: StorageTypeProto;
  readonly usedBytes: number;
  /** NO_QUOTA when there is no quota. */
  readonly quotaBytes: number;
}

/**
 * The totals for a path. Every directory contains its totals. But a caller who is not a superuser must be allowed to
 * read every directory below the path. In that case the result includes a scan: the summary may be returned if the scan
 * ends without a refusal. `missing` is used in the message when the path does not exist.
 */
export function getContentSummary(
  tree: InodeTree,
  store: StoreReader,
  caller: Caller,
  path: string,
  missing: 'File' | 'File/Directory' = 'File',
): ContentSummary | { readonly summary: ContentSummary; readonly scan: SubtreeAccessScan } | Failure<ExceptionCode> {
  const resolved = resolvePath(tree, caller, path, PathResolutionMode.USE_LINK);
  if (isFailure(resolved)) return resolved;
  const inode = resolved.last;
  // `.snapshot` itself can be listed, but is not an inode that has totals.
  if (inode === undefined || inode.id === DOT_SNAPSHOT_ID)
    return failure('FileNotFoundException', `${missing} does not exist: ${resolved.text}`);
  const summary = summaryOf(tree, inode);
  if (caller.superuser || inode.kind !== InodeKind.DIRECTORY) return summary;
  const scan = new SubtreeAccessScan(tree, store, caller, inode, resolved.text, Access.READ_EXECUTE, 'summary');
  return { summary, scan };
}

/**
 * The quota usage. For a directory with a quota, this is the usage that the quota is compared with, and the directories
 * below are not checked. For everything else, it is the content summary (FSDirStatAndListingOp.getQuotaUsage).
 */
export function getQuotaUsage(
  tree: InodeTree,
  store: StoreReader,
  caller: Caller,
  path: string,
): ReturnType<typeof getContentSummary> {
  const resolved = resolvePath(tree, caller, path, PathResolutionMode.USE_LINK);
  if (isFailure(resolved)) return resolved;
  const { last } = resolved;
  // The root always has a quota.
  if (tree.isSnapshot || last?.kind !== InodeKind.DIRECTORY || !(last.parent === null || hasQuota(last))) {
    return getContentSummary(tree, store, caller, path, 'File/Directory');
  }
  const denied = checkAccess(tree, caller, resolved, Access.READ_EXECUTE);
  if (denied !== undefined) return denied;
  const { fileCount, spaceBytes, ...rest } = summaryOf(tree, last);
  return {
    ...rest,
    fileCount: fileCount + snapshotOnlyInodeCountOf(last),
    spaceBytes: spaceBytes + snapshotOnlySpace(last),
    snapshots: undefined,
  };
}

function summaryOf(tree: InodeTree, inode: Inode): ContentSummary {
  switch (inode.kind) {
    case InodeKind.DIRECTORY:
      return {
        lengthBytes: totalLengthBytes(inode),
        fileCount: inode.fileCount,
        directoryCount: inode.directoryCount + 1,
        spaceBytes: totalSpaceConsumed(inode),
        namespaceQuota: inode.parent === null && inode.namespaceQuota === NO_QUOTA ? ROOT_QUOTA : inode.namespaceQuota,
        spaceQuota: inode.spaceQuota,
        ecPolicyName: inheritedEcPolicy(inode)?.name ?? '',
        types: typesOf(inode, !tree.isSnapshot),
        snapshots: snapshotContentScopes(tree, inode),
      };
    case InodeKind.FILE:
      return {
        lengthBytes: inode.lengthBytes,
        fileCount: 1,
        directoryCount: 0,
        spaceBytes: spaceConsumedOf(inode),
        ecPolicyName: ecPolicyOf(inode)?.name ?? 'Replicated',
        namespaceQuota: NO_QUOTA,
        spaceQuota: NO_QUOTA,
        types: typesOf(inode, !tree.isSnapshot),
        snapshots: snapshotContentScopes(tree, inode),
      };
    case InodeKind.SYMLINK:
      return {
        lengthBytes: 0,
        fileCount: 0,
        directoryCount: 0,
        spaceBytes: 0,
        namespaceQuota: NO_QUOTA,
        spaceQuota: NO_QUOTA,
        types: [],
        ecPolicyName: '',
        snapshots: undefined,
      };
  }
}

/**
 * The usage of all storage types if any type has bytes or a quota, otherwise an empty list (PBHelperClient.convert).
 */
function typesOf(inode: Directory | File, kept: boolean): StorageTypeQuotaUsage[] {
  const used = storageTypeSpacesOf(inode, kept);
  const quotas = inode.kind === InodeKind.DIRECTORY ? inode.typeQuotas : [];
  const types = QUOTA_STORAGE_TYPES.map((type) => ({
    type,
    usedBytes: used.of(type),
    quotaBytes: quotas.find((quota) => quota.type === type)?.bytes ?? NO_QUOTA,
  }));
  return types.some(({ usedBytes, quotaBytes }) => usedBytes > 0 || quotaBytes > 0) ? types : [];
}
