export type { FileChecksum } from '../checksums/index.js';
export type { DfsInputStream, InProcessReplicas } from '../reading/index.js';
export type { DfsOutputStream, StagedFileDestination } from '../writing/index.js';
export type { DfsAttributes } from './attributes.js';
export { DfsClient, type DfsClientOptions, type OpenOptions, type RenameOptions } from './client.js';
export type { InotifyEvent } from './inotify.js';
export { DfsLifecycleRules } from './lifecycle-rules.js';
export type { CreateFileOptions, OutputStreamWithStatus } from './output-stream-factory.js';
export { DfsS3Keys } from './s3-keys.js';
export type { DfsSnapshots, SnapshotDiffEntry } from './snapshots.js';
export type { FileStatus } from './status.js';
export type {
  ContentSummary,
  FsStats,
  QuotaUsage,
  ServerDefaults,
  StorageKind,
  StorageTypeUsage,
} from './summaries.js';
export { getUserThrottles, setUserThrottle } from './throttles.js';
export { watchTokenRevocations } from './token-revocations.js';
export { DfsUndelete } from './undelete.js';
