import type { StoragePolicy } from '../namespace/index.js';
import type { TokenConfig } from './tokens/signer.js';

/** The configuration that calls need in addition to the state: defaults for clients, and limits of this node. */
export interface ClientCallConfig {
  readonly blockSizeBytes: number;
  readonly bytesPerChecksum: number;
  readonly checksumType: 'CRC32C' | 'CRC32' | 'NULL';
  readonly writePacketBytes: number;
  readonly replication: number;
  readonly fileBufferBytes: number;
  readonly trashIntervalMinutes: number;
  readonly listingLimit: number;
  /** The maximum number of paths in one batched listing. */
  readonly batchedListingLimit: number;
  readonly corruptFilesLimit: number;
  readonly aclsEnabled: boolean;
  readonly posixAclInheritance: boolean;
  readonly symlinksEnabled: boolean;
  readonly xattrsEnabled: boolean;
  /** The maximum number of extended attributes of one inode. */
  readonly maxXAttrs: number;
  /** The maximum number of bytes of an attribute's name and value together. */
  readonly maxXAttrBytes: number;
  /** Whether storage policies can be set, and by whom. */
  readonly storagePolicies: 'off' | 'superusers' | 'on';
  /** False if dfs.storage.policy.satisfier.mode is none. */
  readonly satisfiesStoragePolicies: boolean;
  /** True in a build without the feature that acts on tiering attributes. */
  readonly lacksTiering?: boolean;
  /** The policy of files without a storage policy. */
  readonly defaultStoragePolicy: StoragePolicy;
  /** Whether superusers may add erasure coding policies. */
  readonly userEcPolicies: boolean;
  /** Whether quotas by storage type can be set. */
  readonly typeQuotas: boolean;
  /** The number of events after which a response to Hadoop's inotify client ends. */
  readonly eventsPerCall: number;
  readonly tokens: TokenConfig;
  readonly caching: CachingConfig;
  readonly encryption: {
    /** The number of entries in one response of listEncryptionZones, and of listReencryptionStatus. */
    readonly zonesPerPage: number;
    readonly statusesPerPage: number;
  };
  /** The limits for the number of snapshots, and for the responses about them. */
  readonly snapshots: {
    readonly perDirectory: number;
    readonly inAll: number;
    readonly maxKeptXAttrBytes: number;
    readonly captureOpenFiles: boolean;
    /** The number of entries in one page of a snapshot diff. */
    readonly diffPageEntries: number;
    /** Whether each snapshottable directory has its own trash. */
    readonly ownTrash: boolean;
  };
}

export interface CachingConfig {
  /** Whether datanodes get cache commands. */
  readonly enabled: boolean;
  /** The longest time between two rescans of the directives. */
  readonly rescanMs: number;
  /** The maximum number of entries that a rescan lists for one pool. */
  readonly entriesPerPool: number;
  readonly poolsPerPage: number;
  readonly directivesPerPage: number;
}
