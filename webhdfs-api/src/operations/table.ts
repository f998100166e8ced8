import type { HttpMethod } from '../parameters/index.js';
import { checkAccess } from './attributes/check-access.js';
import { getAclStatus } from './attributes/get-acl-status.js';
import { getXAttrs } from './attributes/get-xattrs.js';
import { listXAttrs } from './attributes/list-xattrs.js';
import { modifyAclEntries } from './attributes/modify-acl-entries.js';
import { removeAcl } from './attributes/remove-acl.js';
import { removeAclEntries } from './attributes/remove-acl-entries.js';
import { removeDefaultAcl } from './attributes/remove-default-acl.js';
import { removeXAttr } from './attributes/remove-xattr.js';
import { setAcl } from './attributes/set-acl.js';
import { setOwner } from './attributes/set-owner.js';
import { setPermission } from './attributes/set-permission.js';
import { setQuota } from './attributes/set-quota.js';
import { setQuotaByStorageType } from './attributes/set-quota-by-storage-type.js';
import { setReplication } from './attributes/set-replication.js';
import { setTimes } from './attributes/set-times.js';
import { setXAttr } from './attributes/set-xattr.js';
import { cancelDelegationToken } from './cluster/cancel-delegation-token.js';
import { getDelegationToken } from './cluster/get-delegation-token.js';
import { getServerDefaults } from './cluster/get-server-defaults.js';
import { getFsStatus } from './cluster/get-status.js';
import { renewDelegationToken } from './cluster/renew-delegation-token.js';
import { disableEcPolicy } from './erasure-coding/disable-ec-policy.js';
import { enableEcPolicy } from './erasure-coding/enable-ec-policy.js';
import { getEcCodecs } from './erasure-coding/get-ec-codecs.js';
import { getEcPolicies } from './erasure-coding/get-ec-policies.js';
import { getEcPolicy } from './erasure-coding/get-ec-policy.js';
import { setEcPolicy } from './erasure-coding/set-ec-policy.js';
import { unsetEcPolicy } from './erasure-coding/unset-ec-policy.js';
import { append } from './files/append.js';
import { concat } from './files/concat.js';
import { create } from './files/create.js';
import { getBlockLocations } from './files/get-block-locations.js';
import { getFileBlockLocations } from './files/get-file-block-locations.js';
import { getFileChecksum } from './files/get-file-checksum.js';
import { open } from './files/open.js';
import { truncate } from './files/truncate.js';
import type { WebHdfsOperation } from './operation.js';
import { allowSnapshot } from './snapshots/allow-snapshot.js';
import { createSnapshot } from './snapshots/create-snapshot.js';
import { deleteSnapshot } from './snapshots/delete-snapshot.js';
import { disallowSnapshot } from './snapshots/disallow-snapshot.js';
import { getSnapshotDiff } from './snapshots/get-snapshot-diff.js';
import { getSnapshotDiffListing } from './snapshots/get-snapshot-diff-listing.js';
import { getSnapshotList } from './snapshots/get-snapshot-list.js';
import { getSnapshottableDirectoryList } from './snapshots/get-snapshottable-directory-list.js';
import { renameSnapshot } from './snapshots/rename-snapshot.js';
import { getAllStoragePolicy } from './storage-policies/get-all-storage-policy.js';
import { getStoragePolicy } from './storage-policies/get-storage-policy.js';
import { satisfyStoragePolicy } from './storage-policies/satisfy-storage-policy.js';
import { setStoragePolicy } from './storage-policies/set-storage-policy.js';
import { unsetStoragePolicy } from './storage-policies/unset-storage-policy.js';
import { createSymlink } from './tree/create-symlink.js';
import { deletePath } from './tree/delete.js';
import { getContentSummary } from './tree/get-content-summary.js';
import { getFileLinkStatus } from './tree/get-file-link-status.js';
import { getFileStatus } from './tree/get-file-status.js';
import { getHomeDirectory } from './tree/get-home-directory.js';
import { getLinkTarget } from './tree/get-link-target.js';
import { getQuotaUsage } from './tree/get-quota-usage.js';
import { getTrashRoot } from './tree/get-trash-root.js';
import { getTrashRoots } from './tree/get-trash-roots.js';
import { listStatus } from './tree/list-status.js';
import { listStatusBatch } from './tree/list-status-batch.js';
import { mkdirs } from './tree/mkdirs.js';
import { rename } from './tree/rename.js';

/** Every operation that WebHDFS serves. Routing, validation and the OpenAPI document are derived from this table. */
export const operations: readonly WebHdfsOperation[] = [
  ...[open, getFileStatus, listStatus, listStatusBatch, getContentSummary, getQuotaUsage, getFileChecksum],
  ...[getHomeDirectory, getTrashRoot, getServerDefaults, getFsStatus, getFileBlockLocations, getBlockLocations],
  ...[checkAccess, create, mkdirs, rename, setPermission, setOwner, setReplication, setTimes],
  ...[getAclStatus, modifyAclEntries, removeAclEntries, removeDefaultAcl, removeAcl, setAcl],
  ...[getXAttrs, listXAttrs, setXAttr, removeXAttr, createSymlink, getLinkTarget, getFileLinkStatus],
  ...[append, concat, truncate, deletePath],
  ...[getEcPolicy, getEcPolicies, getEcCodecs, enableEcPolicy, disableEcPolicy, setEcPolicy, unsetEcPolicy],
  ...[getAllStoragePolicy, getStoragePolicy, setStoragePolicy, unsetStoragePolicy, satisfyStoragePolicy],
  ...[setQuota, setQuotaByStorageType, getTrashRoots],
  ...[allowSnapshot, disallowSnapshot, createSnapshot, renameSnapshot, deleteSnapshot],
  ...[getSnapshotDiff, getSnapshotDiffListing, getSnapshottableDirectoryList, getSnapshotList],
  ...[getDelegationToken, renewDelegationToken, cancelDelegationToken],
];

const byName = new Map(operations.map((operation) => [`${operation.method} ${operation.name}`, operation]));

/** Apache HDFS uses this name for a request without an operation. */
const NONE = 'NULL';

/**
 * Finds an operation by its name in capital letters. Returns `unsupported` for the name that Apache uses when there is
 * no operation, and undefined for an unknown name.
 */
export function findOperation(method: HttpMethod, name: string): WebHdfsOperation | 'unsupported' | undefined {
  const result = byName.get(`${method} ${name}`);
  if (result !== undefined) return result;
  return name === NONE ? 'unsupported' : undefined;
}
