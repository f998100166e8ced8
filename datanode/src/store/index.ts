export { type Block, blockText } from './block.js';
export { type DataFile, inspectData, withFile } from './compress-dedup/data-file.js';
export { countData, replaceData } from './compress-dedup/replace-data.js';
export type { CatalogRecord } from './content/catalog.js';
export { checksumsOf, findBadChunk } from './content/chunk-checksums.js';
export { DigestQueue } from './content/digest-queue.js';
export { readBytes } from './content/integrity.js';
export { deleteReplica, dropDuplicate, invalidate } from './deleting/deletion.js';
export { restoreTrash } from './deleting/restore.js';
export { TrashEmptier } from './deleting/trash-emptier.js';
export { isFileError, isMediaError } from './disk/disk-errors.js';
export { DiskSet } from './disk/disk-set.js';
export type { BlockFile, FileSystem } from './disk/files.js';
export { BACKGROUND } from './disk/files.js';
export {
  blockFileName,
  type ReplicaFileName,
  readFileName,
  SUBDIR_COUNT,
  subdirOf,
  subdirPath,
} from './disk/layout.js';
export {
  type ChecksumFormat,
  ChecksumType,
  checksumBytes,
  checksumFormat,
  checksumsLength,
  META_HEADER_BYTES,
  metaLength,
} from './disk/meta-header.js';
export type { SharedDisk } from './disk/scheduler/disk-state.js';
export type { DiskTimeouts } from './disk/scheduler/io-scheduler.js';
export { BYTES_PER_SEEK, type IoClass } from './disk/scheduler/policy.js';
export { isOutOfSpace } from './disk/shortage.js';
export { closing, inOrder } from './disk/steps.js';
export { type JobName, jobsOn, type RunJob } from './jobs/jobs.js';
export { type Pace, spend } from './jobs/pace.js';
export { CorruptReplica, type Verdict } from './jobs/verify.js';
export { halfMovedPaths, OpenReplica, type ReplicaOwner, type ReplicaState, settledState } from './open-replica.js';
export { openStore } from './open-store.js';
export { isPinned, isShared, pinReplica } from './pinning.js';
export { maxKeptReplicas, ReplicaFileCache } from './replica-file-cache.js';
export { locate, type PortableView, portable, type ReadRequest, type ReplicaLocation } from './replica-location.js';
export { type FoundReplica, ReplicaMap } from './replica-map.js';
export {
  type LastChunk,
  type ReadableReplica,
  ReplicaReaders,
} from './replica-reader.js';
export type { ReplicaEvents, ReplicaStore, ReplicaView } from './replica-store.js';
export { ReplicaVersions } from './replica-versions.js';
export { saveReplicaMaps } from './saved-map.js';
export { mayHideReplica, replicasOf } from './scan.js';
export { changeVolumes, type VolumeChanges } from './volumes/change-volumes.js';
export { copyChecksums, moveToVolume, settleMove, type VolumeMove } from './volumes/move-volume.js';
export { type SlowDisk, type SlowDiskSettings, SlowDisks } from './volumes/slow-disks.js';
export { type NamespaceIdentity, StorageDirectories } from './volumes/storage-directories.js';
export type { StorageType, Volume, VolumeLocation } from './volumes/volume.js';
export { AvailableSpacePolicy, RoundRobinPolicy, type VolumeChoosingPolicy } from './volumes/volume-choice.js';
export { append, recoverAppend, recoverClose, recoverRbw } from './writing/append-and-pipeline-recovery.js';
export { initReplicaRecovery, type RecoveryInfo, updateReplicaUnderRecovery } from './writing/block-recovery.js';
export { convertTemporaryToRbw, createRbw, createTemporary, type Target } from './writing/creating.js';
export { announce, type Finalization, finalizeReplica, finalizeWhole, recordDigest } from './writing/finalize.js';
export { createRepair, finalizeRepair } from './writing/repairing.js';
export type { OpenForWrite, ReplicaWriteClient } from './writing/replica-user.js';
export { ReplicaWriter, type WriteListener } from './writing/replica-writer.js';
export { syncFile } from './writing/syncing.js';
export { WriteProgress } from './writing/write-progress.js';
