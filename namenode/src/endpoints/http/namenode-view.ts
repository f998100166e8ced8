import type { ProcessMonitor } from '@rfs/base/metrics';
import type {
  AdminState,
  ClusterStats,
  DatanodeStorageState,
  SlowDisk,
  SlowPeerReport,
  StorageType,
  VolumeFailures,
} from '../../blocks/index.js';
import type { RemoteStoreStatus } from '../../store/index.js';

/** What the HTTP port shows about a namenode. */
export interface NamenodeStatusView {
  /** The present state. It is built for each request, in time linear in the number of datanodes. */
  snapshot(): NamenodeStatusSnapshot;
}

/** The role of a node in its group, with the names that HDFS's bean NameNodeStatus uses. */
export type NamenodeRole = 'active' | 'standby';

/** The calls of one method since the start. */
export interface RpcMethodActivity {
  /** The protocol's full name. */
  readonly protocol: string;
  readonly name: string;
  readonly calls: number;
  readonly failures: number;
  /** The average response time of recent calls, in ms. */
  readonly averageMs: number;
}

/** The work of the RPC port. */
export interface RpcActivity {
  readonly port: number;
  readonly authenticationFailures: number;
  readonly authorizationFailures: number;
  /** Calls completed since the start. */
  readonly calls: number;
  /** The average response time of recent calls, in ms. */
  readonly averageMs: number;
  readonly connections: number;
  readonly connectionsByUser: Readonly<Record<string, number>>;
  /** The connections that were closed because there were too many. */
  readonly connectionsRefused: number;
  /** The calls that have no response yet, including queued calls. */
  readonly callsInFlight: number;
  /**
   * The call queue: its current length, the calls refused since startup, and the average wait of recent calls in ms.
   */
  readonly queue: { readonly length: number; readonly refused: number; readonly averageMs: number };
  readonly receivedBytes: number;
  readonly sentBytes: number;
  readonly methods: readonly RpcMethodActivity[];
}

/** The writes of the journal since the start, and how much of it the namespace on disk contains. */
export interface JournalActivity {
  readonly syncs: number;
  /** The average duration of recent journal writes including the sync, in ms. */
  readonly averageSyncMs: number;
  readonly entries: number;
  /** The index of the last entry whose changes are durable in the namespace on disk. */
  readonly storedIndex: number;
  /** When the namespace on disk became durable for the last time. Wall clock, ms since the epoch. */
  readonly storedMs: number;
}

/** The status of the automatic backups in this node's backup directory. */
export interface BackupStatus {
  readonly directory: string;
  readonly intervalMs: number;
  /** When the newest complete backup began. Wall clock, ms since the epoch; undefined if there is none. */
  readonly lastMs: number | undefined;
  /** Why the last attempt has failed. */
  readonly error: string | undefined;
}

/** The access policies, and their source. */
export interface AccessPolicyStatus {
  /** The source of the policies; undefined if none is configured on this node. */
  readonly source: string | undefined;
  readonly intervalMs: number;
  /** Why the last poll has failed. Only the leader knows it. */
  readonly error: string | undefined;
  /** The policies in effect; undefined until the first version is loaded. */
  readonly inForce:
    | {
        readonly version: number;
        readonly count: number;
        /** When the source last confirmed the policies. Wall clock, ms since the epoch. */
        readonly confirmedMs: number;
        /** The policies with something that rfs cannot evaluate. */
        readonly undecidable: readonly string[];
        /** The parts of Ranger's documents that have no effect. */
        readonly warnings: readonly string[];
      }
    | undefined;
}

export interface NamenodeStatusSnapshot {
  readonly role: NamenodeRole;
  /** True when the node's vote counts in its group. */
  readonly votes: boolean;
  /** Why the node cannot do its work, such as a disk that does not respond; undefined while it can. */
  readonly fault: string | undefined;
  /** Undefined if the namespace is in LMDB. The URL has no password. */
  readonly store: (RemoteStoreStatus & { readonly url: string }) | undefined;
  /** Undefined without rfs.backup.dir. */
  readonly backups?: BackupStatus | undefined;
  /** Undefined without policies and without a source of them. */
  readonly policies?: AccessPolicyStatus | undefined;
  /** host:port where clients reach this namenode's RPC port. */
  readonly hostAndPort: string;
  /** The name of the machine. */
  readonly hostName: string;
  /** The HDFS version that this namenode behaves like. */
  readonly version: string;
  readonly isSecure: boolean;
  readonly usesKerberos: boolean;
  /** Wall clock, ms since the epoch. */
  readonly nowMs: number;
  readonly startedMs: number;
  /** Before this time no replica is deleted (dfs.namenode.startup.delay.block.deletion.sec). */
  readonly deletesFromMs: number;
  readonly process: ProcessMonitor;
  /** Lines about the first blocks without a good replica; undefined while the namespace cannot be read. */
  readonly corruptFiles: () => Promise<readonly string[] | undefined>;
  readonly isUpgradeFinalized: boolean;
  /** The time of the last change of the role; 0 if it never changed. */
  readonly lastTransitionMs: number;
  /** Undefined until the filesystem was created. */
  readonly filesystem: { readonly clusterId: string; readonly blockPoolId: string } | undefined;
  /** Why safe mode is on, in HDFS's own text; undefined when it is off. */
  readonly safeMode: string | undefined;
  /** True when safe mode is only on because a user has turned it on. Otherwise the namenode waits for block reports. */
  readonly safeModeByHand: boolean;
  /** Safe mode is on because datanodes have blocks that are newer than the namespace. */
  readonly needsForceExit: boolean;
  /** Why the mount table may be outdated. Safe mode stays on while this is set. */
  readonly mountTableReason?: string | undefined;
  /** False while the counts of missing and under-replicated blocks in `stats` are too low, as on a standby. */
  readonly hasCheckedAllBlocks: boolean;
  readonly appliedIndex: number;
  /** Directories (the root among them), files and symbolic links. */
  readonly inodes: number;
  /** The number of directories among `inodes`. */
  readonly directories: number;
  /** rfs.delete.retention, and the space of the deleted files that this nameservice retains. */
  readonly deleteRetentionMs: number;
  readonly retainedBytes: number;
  /** Set during a migration trial, while a rollback to Apache HDFS is possible. */
  readonly trial?: { readonly startedMs: number; readonly heldBytes: number } | undefined;
  /** rfs.delete.retention.min-free */
  readonly minFreeRatio: number;
  readonly openFiles: number;
  /** The number of clients that hold leases. */
  readonly writers: number;
  readonly encryptionZones: number;
  /** The delegation tokens that are stored. */
  readonly tokens: number;
  readonly snapshottableDirectories: number;
  /** Snapshots of all directories together. */
  readonly snapshots: number;
  readonly rpc: RpcActivity;
  readonly journal: JournalActivity;
  /** dfs.namenode.max.objects; 0 for no limit. */
  readonly maxObjects: number;
  /** The directories of the journal and the namespace. */
  readonly nameDirs: { readonly active: readonly string[]; readonly failed: readonly string[] };
  readonly stats: ClusterStats;
  readonly datanodes: readonly DatanodeStatusSnapshot[];
}

/** Counts of blocks that still have to be copied, and the time since its decommissioning or maintenance began. */
export interface LeavingServiceProgress {
  readonly blocks: number;
  /** How many of these blocks are being written. */
  readonly openBlocks: number;
  /** How many of these blocks have no replica on a datanode in service. */
  readonly outOfServiceOnlyBlocks: number;
  readonly forMs: number;
}

/** One volume of a datanode. */
export interface DatanodeVolumeStatus {
  readonly id: string;
  readonly type: StorageType;
  readonly health: DatanodeStorageState;
  readonly capacityBytes: number;
  readonly usedBytes: number;
  readonly remainingBytes: number;
  readonly blocks: number;
}

/** One datanode, alive or dead. Sizes in bytes, summed over its storages. */
export interface DatanodeStatusSnapshot {
  readonly uuid: string;
  readonly hostName: string;
  readonly ipAddr: string;
  readonly xferPort: number;
  readonly ipcPort: number;
  readonly infoPort: number;
  readonly infoSecurePort: number;
  readonly softwareVersion: string;
  readonly rack: string;
  readonly alive: boolean;
  readonly stale: boolean;
  readonly adminState: AdminState;
  /** Ms since the last heartbeat. */
  readonly lastContactMs: number;
  /** Ms since the last full report. */
  readonly lastReportMs: number;
  readonly capacityBytes: number;
  readonly usedBytes: number;
  readonly remainingBytes: number;
  readonly nonDfsUsedBytes: number;
  readonly blockPoolUsedBytes: number;
  readonly cacheCapacityBytes: number;
  readonly cacheUsedBytes: number;
  readonly blocks: number;
  readonly scheduledBlocks: number;
  /** The number of requests that the datanode is serving. */
  readonly transfers: number;
  /** Undefined for a datanode that does not report it. */
  readonly readBytesPerSecond: number | undefined;
  readonly writtenBytesPerSecond: number | undefined;
  /** When the first of the datanode's certificates expires, in ms since 1970. */
  readonly certificateExpiryMs?: number | undefined;
  /** The datanode has announced that it will stop soon. */
  readonly stops: boolean;
  /** Ms until its maintenance ends; infinity when it has no end, undefined when it is not in maintenance. */
  readonly maintenanceLeftMs: number | undefined;
  readonly storages: readonly DatanodeVolumeStatus[];
  readonly failedVolumes: number;
  /** Undefined when no volume has failed. */
  readonly failures?: VolumeFailures | undefined;
  readonly slowDisks: readonly SlowDisk[];
  /** The reports of peers that consider this datanode slow. */
  readonly slowReports: readonly SlowPeerReport[];
  readonly staleStorages: number;
  /**
   * The progress of decommissioning or entering maintenance: the blocks that need replicas elsewhere. Undefined for
   * other datanodes.
   */
  readonly leaving?: LeavingServiceProgress | undefined;
  /** Share of each storage's capacity that the block pool uses, in percent. */
  readonly storagePercents: readonly number[];
}
