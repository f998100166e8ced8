import { ByteReader, type ByteWriter } from '@rfs/base/bytes';
import type { StoreReader } from '@rfs/base/store';
import { MetaRowId, RowKeyBuilder } from './keys.js';

/**
 * The limits that operations must respect. They are equal on all namenodes, because they are in the log (the CONFIGURE
 * command) and in the store. The keys have HDFS's names and default values.
 */
export interface NamespaceLimits {
  /** dfs.permissions.enabled */
  readonly permissionsEnabled: boolean;
  /** dfs.namenode.fs-limits.max-component-length, in bytes; 0: no limit */
  readonly maxComponentLengthBytes: number;
  /** dfs.namenode.fs-limits.max-directory-items */
  readonly maxDirectoryItems: number;
  /** dfs.namenode.fs-limits.min-block-size */
  readonly minBlockSizeBytes: number;
  /** dfs.namenode.fs-limits.max-blocks-per-file */
  readonly maxBlocksPerFile: number;
  /** dfs.namenode.replication.min */
  readonly minReplication: number;
  /** dfs.replication.max */
  readonly maxReplication: number;
  /** dfs.namenode.accesstime.precision; 0: access times are not kept */
  readonly accessTimePrecisionMs: number;
  /** fs.protected.directories: sorted paths, separated by commas; empty: none */
  readonly protectedDirectories: string;
  /** dfs.protected.subdirectories.enable */
  readonly protectedSubdirectories: boolean;
  /** dfs.permissions.allow.owner.set.quota */
  readonly ownersSetQuota: boolean;
  /** rfs.events.retained.bytes */
  readonly eventBytes: number;
  /** rfs.events.retained.age */
  readonly eventMs: number;
  /** dfs.namenode.ec.system.default.policy */
  readonly defaultEcPolicy: string;
  /** rfs.delete.retention; 0: deleted entries are not retained */
  readonly deleteRetentionMs: number;
}

/**
 * The limits while the log has not set them. They are a part of the log's format, and so they do not follow the
 * options' defaults, which a release may change.
 */
export const DEFAULT_NAMESPACE_LIMITS: NamespaceLimits = {
  permissionsEnabled: true,
  maxComponentLengthBytes: 255,
  maxDirectoryItems: 1024 * 1024,
  minBlockSizeBytes: 1024 * 1024,
  maxBlocksPerFile: 10_000,
  minReplication: 1,
  maxReplication: 512,
  accessTimePrecisionMs: 3_600_000,
  protectedDirectories: '',
  protectedSubdirectories: false,
  ownersSetQuota: false,
  eventBytes: 512 * 1024 * 1024,
  eventMs: 7 * 24 * 3_600_000,
  defaultEcPolicy: 'RS-6-3-1024k',
  deleteRetentionMs: 0,
};

export function encodeNamespaceLimits(writer: ByteWriter, limits: NamespaceLimits): void {
  writer.uint8(limits.permissionsEnabled ? 1 : 0);
  writer.uint32(limits.maxComponentLengthBytes);
  writer.uint32(limits.maxDirectoryItems);
  writer.int64(limits.minBlockSizeBytes);
  writer.uint32(limits.maxBlocksPerFile);
  writer.uint32(limits.minReplication);
  writer.uint32(limits.maxReplication);
  writer.int64(limits.accessTimePrecisionMs);
  writer.uint8(limits.protectedSubdirectories ? 1 : 0);
  writer.uint8(limits.ownersSetQuota ? 1 : 0);
  writer.int64(limits.eventBytes);
  writer.int64(limits.eventMs);
  writer.int64(limits.deleteRetentionMs);
  writer.string(limits.defaultEcPolicy);
  writer.utf8(limits.protectedDirectories);
}

/** The limits in a store; the defaults until the first leader has set them. */
export function readNamespaceLimits(store: StoreReader): NamespaceLimits {
  const row = store.get(new RowKeyBuilder().meta(MetaRowId.LIMITS));
  return row === undefined ? DEFAULT_NAMESPACE_LIMITS : decodeLimits(new ByteReader(row));
}

function decodeLimits(reader: ByteReader): NamespaceLimits {
  return {
    permissionsEnabled: reader.uint8() !== 0,
    maxComponentLengthBytes: reader.uint32(),
    maxDirectoryItems: reader.uint32(),
    minBlockSizeBytes: reader.int64(),
    maxBlocksPerFile: reader.uint32(),
    minReplication: reader.uint32(),
    maxReplication: reader.uint32(),
    accessTimePrecisionMs: reader.int64(),
    protectedSubdirectories: reader.uint8() !== 0,
    ownersSetQuota: reader.uint8() !== 0,
    eventBytes: reader.int64(),
    eventMs: reader.int64(),
    deleteRetentionMs: reader.int64(),
    defaultEcPolicy: reader.utf8(reader.varint32()),
    protectedDirectories: reader.utf8(reader.remaining),
  };
}
