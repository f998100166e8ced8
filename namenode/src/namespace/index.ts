export {
  AclChange,
  type CacheDirectiveRecord,
  type CachePoolRecord,
  CommandKind,
  type KnownStorage,
  type SubtreeCheck,
} from '../generated/command.js';
export { isTieringXAttr } from './batch/attribute-rows.js';
export {
  IGNORED_EVENTS,
  type ImportedBlock,
  type NamespaceEvents,
  type ReplicaRef,
  type StorageRef,
} from './block-events/events.js';
export type { BlockScan } from './block-scan/block-scan.js';
export type { CurrentBlocks } from './block-scan/current-blocks.js';
export {
  cacheDirectiveCounters,
  cacheDirectives,
  cachePools,
  countDirectives,
  deleteCacheDirective,
  deleteCachePool,
  findCacheDirective,
  findCachePool,
  MAX_CACHE_DIRECTIVES,
  MAX_CACHE_POOLS,
  MAX_POOL_NAME_LENGTH,
  mayUsePool,
  putCacheDirective,
  putCachePool,
  TTL_NEVER_MS,
} from './cache-rows.js';
export { oldestEvent, rowAfter, rowWith } from './change-feed/find.js';
export { type FeedEvent, FeedFlag, FeedKind } from './change-feed/records.js';
export { FeedRow } from './change-feed/row.js';
export { MAX_BLOCK_BYTES } from './commands/ranges.js';
export {
  Directory,
  type File,
  type Inode,
  InodeFlag,
  InodeKind,
  NO_QUOTA,
  pathOf,
  RETAINED_ROOT_ID,
  RETAINED_ROOT_NAME,
} from './inodes/inode.js';
export { decodeRedundancy, ecPolicyOf, encodeRedundancy } from './inodes/redundancy.js';
export {
  HOT,
  LAZY_PERSIST_POLICY,
  STORAGE_POLICIES,
  type StoragePolicy,
  storagePolicyById,
  storagePolicyByName,
  storagePolicyOf,
} from './inodes/storage-policies.js';
export { spaceOf } from './inodes/usage.js';
export {
  isSameXAttr,
  MAX_XATTRS_BYTES,
  totalXAttrSize,
  type XAttr,
  xattrSize,
} from './inodes/xattr.js';
export { KnownStorages, MAX_KNOWN_STORAGES } from './known-storages.js';
export { openFileRow } from './leases/open-file-row.js';
export type { Attributes, FileState, InodeState } from './loading/inode-state.js';
export { NamespaceLoader } from './loading/loader.js';
export { NewTree } from './loading/new-tree.js';
export {
  CommandEncoder,
  checkSince,
  type DecodedCommand,
  decodeCommand,
} from './log/entries.js';
export { Prefetcher } from './log/prefetch.js';
export { ageAtLeader, ageOfDeletion, lacksLeaderTime } from './log-time.js';
export {
  BUSY,
  checkNotBehind,
  Federation,
  groupIdOf,
  NOT_HERE,
  type Reach,
  removedNameservice,
  restoredValue,
  type SharedDirectory,
} from './mounts/federation.js';
export { overlap, ownerIn, wholeRange, withRange } from './mounts/hash-ranges.js';
export { isScopeFrozen, type Scope, scopeOf } from './mounts/scope.js';
export { checkMaySetQuota } from './ops/attributes/set-quota.js';
export { MAX_REENCRYPTED_FILES } from './ops/encryption/reencryption.js';
export type { AddedEcPolicies } from './ops/erasure-coding/policies.js';
export { nextEcPolicyId, putEcPolicy } from './ops/erasure-coding/policies.js';
export { convertibleFile } from './ops/erasure-coding/swap-blocks.js';
export { renamedPath } from './ops/federation/guard.js';
export { COPY_LOST } from './ops/federation/import.js';
export type { AllocatedBlock } from './ops/files/add-block.js';
export type { AppendedFile } from './ops/files/append.js';
export type { StampedBlock } from './ops/files/pipeline.js';
export type { Published } from './ops/files/publish.js';
export { type CommandMessage, type CommandResult, checkRanges } from './ops/index.js';
export { MAX_UPDATED_STORAGES } from './ops/known-storages.js';
export type { IssuedToken } from './ops/tokens.js';
export { MAX_PURGED_ENTRIES } from './ops/tree/undelete.js';
export { Access } from './permissions/access.js';
export { splitAcl } from './permissions/acl.js';
export { Caller, NOBODY } from './permissions/caller.js';
export type { Decision } from './permissions/decisions.js';
export { modeText } from './permissions/modes.js';
export { checkSuperuser, mayAccess, mayFind, mayList } from './permissions/permissions.js';
export { protectedPaths } from './permissions/protected.js';
export { readableXAttrs } from './permissions/readable-xattrs.js';
export { isStillValid } from './permissions/subtree-check.js';
export { SubtreeAccessScan } from './permissions/subtree-scan.js';
export { policiesOf } from './policies/stored-policies.js';
export { appliedIn, PreparedState } from './prepared-state.js';
export { getAclStatus } from './reads/acl-status.js';
export {
  type BlockAtOffset,
  blocksOfFile,
  type FileBlocks,
  getBlocksOfInode,
  getFileBlocks,
} from './reads/blocks.js';
export { compareNamespaces, entryBatches } from './reads/compare-namespaces.js';
export { type ContentSummary, getContentSummary, getQuotaUsage } from './reads/content-summary.js';
export {
  descendantOf,
  listDeleted,
  presentPathOf,
  retainedPathOf,
  retainedSpace,
  scanBeforeUndelete,
} from './reads/deleted.js';
export {
  countZones,
  firstReencryption,
  getZoneForCreate,
  getZoneForPath,
  getZoneRoot,
  listZones,
  sliceOfZone,
  type ZoneSlice,
} from './reads/encryption-zones.js';
export { getEntry, listByKey } from './reads/entries.js';
export { type ExplainedAccess, explainAccess } from './reads/explain-access.js';
export { getFileInfo, getReadable, reservedEntries } from './reads/file-info.js';
export {
  checkPlannedWrite,
  getAccess,
  getLinkTarget,
  getOpenFile,
  getPreferredBlockSize,
  isFileClosed,
  listOpenFiles,
  scanBeforeRemoval,
} from './reads/files.js';
export { getListing, type Listing, listEntries, openListing } from './reads/listing.js';
export { isInMirrorTarget } from './reads/mirror-target.js';
export { QuotaScan } from './reads/quotas.js';
export { ReadableUsage } from './reads/readable-usage.js';
export { type MeasuredEntry, RetainedWalk } from './reads/retained-walk.js';
export { type Comparison, compareSnapshots, readersOf, visibleChanges } from './reads/snapshots/compare.js';
export { listSnapshots, listSnapshottable } from './reads/snapshots/listings.js';
export type { Change } from './reads/snapshots/snapshot-diff.js';
export { SnapshotSummary } from './reads/snapshots/snapshot-summary.js';
export { treeAt } from './reads/snapshots/snapshot-tree.js';
export { pathInSnapshot } from './reads/snapshots/tree-version.js';
export { type Space, type SpaceOrder, SpaceScan, spaceOfInode } from './reads/space.js';
export { openStored, type StoredNamespace } from './reads/stored-namespace.js';
export { type Tiered, tieredAfter } from './reads/tiering.js';
export { TreeWalk } from './reads/tree-walk.js';
export {
  type FileForWriting,
  getBlockBefore,
  getFileForRecovery,
  getFileForWriting,
  getFileOfHolder,
  mayUseBlocks,
} from './reads/writing.js';
export { accessListText, getXAttrs } from './reads/xattrs.js';
export type { Refusal } from './refusal.js';
export { safeModeRefusal } from './refusal.js';
export { RETRY_EXPIRY_MS } from './retry-cache/retry-cache.js';
export { HARD_NAME_BYTES, idInKey, nameInKey, Table, tableBounds } from './rows/keys.js';
export type { Limits } from './rows/limits.js';
export type { BlockRow, StampRange } from './rows/records.js';
export { BlockState, decodeBlock, type IdentityRow } from './rows/records.js';
export { RESIDENT_ROWS } from './rows/resident-rows.js';
export { MAX_NAME_LENGTH, MAX_OWNERS_AND_GROUPS } from './rows/string-table.js';
export { NEWEST_VERSION, RELEASE, type Release } from './rows/versions.js';
export {
  blockIdIn,
  decodeRowVersion,
  newestRowVersion,
  oldestVersion,
  rowKeyOfVersion,
  snapshotOfVersion,
} from './snapshots/row-versions.js';
export { findSnapshotBlock, type MappedBlock } from './snapshots/snapshot-blocks.js';
export type { Snapshot } from './snapshots/snapshot-manager.js';
export { SnapshotRows } from './snapshots/snapshot-rows.js';
export { COMMAND_ENTRY, type CommittedEntry, IDENTITY_ENTRY, StateMachine } from './state-machine.js';
export {
  apacheSecrets,
  apacheTokenOf,
  cancelApacheToken,
  masterKey,
  putApacheToken,
  putMasterKey,
} from './tokens/apache-tokens.js';
export {
  countTokens,
  findToken,
  isRevoked,
  listTokens,
  MAX_TOKEN_NAME_LENGTH,
  revocationsSince,
  tokenRow,
} from './tokens/delegation-tokens.js';
export { ACCESS_KEY_ID_LENGTH, findS3Key, findValidS3Key, s3KeyIds, s3KeyIdsOf } from './tokens/s3-keys.js';
export { inodePage } from './transfer/inode-pages.js';
export { idOfRecord, sharedAttributes } from './transfer/inode-records.js';
export { checkDivisible, checkRangeMovable, needsOneNameservice } from './transfer/movable.js';
export { INDEXES_PER_STORAGE, SubtreeSender } from './transfer/subtree-sender.js';
export { aclOf, rootXAttrs, xattrsOf } from './tree/attributes.js';
export { formerBlockSizeOf, hasConversions, nameForCopy } from './tree/conversions.js';
export { enabledEcPolicies, listEcPolicies } from './tree/ec-policies.js';
export { type Edek, type EncryptionZone, ZONE_XATTR, zoneAt } from './tree/encryption.js';
export { type FileStatus, statusAt } from './tree/file-status.js';
export { checkPathLength, isInodeText, isRawText, isValidName, snapshotPathOf, splitPath } from './tree/path.js';
export { cursorOf, type Retained, retainedEntries, retainedName } from './tree/retained.js';
export { rootAbove, rootsBelow } from './tree/snapshottable.js';
export type { Tree } from './tree/tree.js';
export {
  checkNoTrial,
  isApacheUpgrading,
  layoutOfStoragePolicy,
  layoutOfStorageType,
  runningTrial,
  setApacheUpgrading,
  startTrial,
  trialOf,
} from './trial.js';
