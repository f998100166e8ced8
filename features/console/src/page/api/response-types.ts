/** The shapes of the console's API, /api/v1. Sizes are bytes, times ms since 1970; null is what is not known. */

export type Severity = 'ok' | 'healing' | 'warning' | 'danger';

/** The action of a button on the overview page: a page to open, or a request to send. */
export interface RecommendedAction {
  readonly text: string;
  readonly page: string | null;
  readonly request: { readonly method: string; readonly path: string; readonly body: unknown } | null;
}

/** What to do, and the commands for it. */
export interface RemediationAdvice {
  readonly text: string;
  readonly commands: readonly string[];
}

export interface StatusMessage {
  readonly kind: string;
  readonly level: Severity;
  /** `{since}` stands for the time of `sinceMs`. */
  readonly text: string;
  readonly sinceMs: number | null;
  /** Null if the condition is a consequence of another reported condition, or needs no action. */
  readonly advice: RemediationAdvice | null;
}

export interface NamenodeStatus {
  readonly id: number;
  readonly name: string;
  readonly role: 'namenode' | 'journal';
  readonly state: 'active' | 'standby' | 'journal' | 'unreachable' | 'unknown';
  readonly votes: boolean;
  readonly self: boolean;
  readonly rpc: string;
  readonly url: string | null;
  /** The number of log entries of the leader that are not yet durable on the member. */
  readonly lag: number | null;
  readonly fetchedPercent: number | null;
  readonly condition: string | null;
  readonly verifiedMs: number | null;
}

export interface ClusterOverview {
  readonly atMs: number;
  readonly clusterId: string | null;
  readonly version: string;
  readonly release: string;
  readonly startedMs: number;
  readonly answeredBy: string;
  readonly leader: string | null;
  /** The nameservice that `namenodes` belong to; null without federation. */
  readonly nameservice: string | null;
  /** False when blocks may be missing that are not counted yet. */
  readonly blocksKnown: boolean;
  /** How many failures the cluster can survive, as a sentence. */
  readonly tolerance: { readonly text: string };
  readonly state: {
    readonly level: Severity;
    readonly text: string;
    readonly sentences: readonly StatusMessage[];
    readonly next: RecommendedAction | null;
  };
  readonly healing: {
    readonly remainingBytes: number;
    readonly bytesPerSecond: number;
    readonly remainingMs: number | null;
  } | null;
  readonly namenodes: readonly NamenodeStatus[];
  readonly capacity: {
    readonly totalBytes: number;
    readonly usedBytes: number;
    readonly remainingBytes: number;
    readonly otherBytes: number;
  };
  readonly deleted: { readonly retentionMs: number; readonly spaceBytes: number; readonly isSpaceLow: boolean };
  readonly forecast: {
    readonly bytesPerDay: number;
    readonly basisMs: number;
    readonly fullInMs: number | null;
  } | null;
  readonly saved: { readonly compressionBytes: number; readonly dedupBytes: number };
  /** Null if the namespace is in LMDB. */
  readonly store: {
    readonly url: string;
    readonly available: boolean;
    readonly checkpointLag: number;
    readonly cacheHitPercent: number;
    readonly readMs: number;
    readonly checkpointMs: number;
  } | null;
  /** Null without access policies. */
  readonly policies: { readonly version: number; readonly count: number; readonly ageMs: number } | null;
  /** Null unless namenodes take backups by themselves. */
  readonly backups: { readonly directory: string; readonly ageMs: number | null } | null;
  readonly counts: {
    readonly files: number;
    readonly directories: number;
    readonly blocks: number;
    readonly openFiles: number;
    readonly writers: number;
    readonly datanodes: {
      readonly live: number;
      readonly stale: number;
      readonly dead: number;
      readonly decommissioning: number;
      readonly maintenance: number;
    };
    readonly blocksUnderReplicated: number;
    readonly blocksMissing: number;
    readonly blocksCorrupt: number;
    readonly blocksPendingReconstruction: number;
    readonly deletionsPending: number;
    readonly failedVolumes: number;
  };
  readonly safeMode: { readonly manual: boolean; readonly text: string } | null;
}

/** The periodically sampled metrics; rates are per second. */
export interface ClusterMetrics {
  readonly operations: number;
  readonly bytesRead: number;
  readonly bytesWritten: number;
  readonly latencyP50Ms: number;
  readonly latencyP99Ms: number;
  readonly usedBytes: number;
  readonly capacityBytes: number;
  readonly underReplicated: number;
  readonly missing: number;
  readonly files: number;
}

export type MetricName = keyof ClusterMetrics;

/** The metrics at one point in time. */
export type MetricsSample = { readonly atMs: number } & { readonly [Name in MetricName]: number | null };

/** Time series of the metrics, oldest value first. */
export interface MetricsHistory {
  readonly stepMs: number;
  readonly startMs: number;
  readonly series: Readonly<Record<string, readonly (number | null)[]>>;
}

export interface DatanodeVolume {
  readonly id: string;
  readonly type: string;
  readonly state: 'normal' | 'failed' | string;
  readonly capacityBytes: number;
  readonly usedBytes: number;
  readonly remainingBytes: number;
  readonly blocks: number | null;
}

export interface DatanodeStatus {
  /** The address and port, which identify the datanode in API actions. */
  readonly name: string;
  readonly id: string;
  readonly hostName: string;
  readonly url: string;
  readonly rack: string;
  readonly version: string;
  /** `stale`: its heartbeat is late. */
  readonly state: 'live' | 'stale' | 'dead';
  readonly admin: 'in-service' | 'decommissioning' | 'decommissioned' | 'entering-maintenance' | 'in-maintenance';
  readonly lastContactAtMs: number;
  readonly full: boolean;
  readonly capacityBytes: number;
  readonly usedBytes: number;
  readonly remainingBytes: number;
  readonly otherBytes: number;
  readonly blocks: number;
  readonly transfers: number;
  readonly bytesReadPerSecond: number | null;
  readonly bytesWrittenPerSecond: number | null;
  readonly failedVolumes: number;
  readonly failedDirectories: readonly string[];
  /** Only in the response for a single datanode. */
  readonly volumes?: readonly DatanodeVolume[];
  /** Why it is called slow, in a sentence. */
  readonly slow: string | null;
  readonly leavingServiceStatus: {
    readonly blocksLeft: number;
    readonly openBlocks: number;
    readonly outOfServiceOnlyBlocks: number;
    readonly sinceMs: number | null;
    readonly leftMs: number | null;
  } | null;
  readonly maintenanceUntilMs: number | null;
}

export interface BalancerStatus {
  readonly running: boolean;
  readonly startedMs: number | null;
  readonly endedMs: number | null;
  /** Percent by which a datanode may differ from the average. */
  readonly threshold: number;
  readonly movedBytes: number;
  readonly leftBytes: number | null;
  readonly result: string | null;
  readonly spreadPercent: { readonly min: number; readonly median: number; readonly max: number } | null;
}

interface UsageTotals {
  readonly lengthBytes: number | null;
  /** Includes all replicas. */
  readonly spaceBytes: number | null;
  readonly files: number | null;
  readonly directories: number | null;
}

export interface ChildSpaceUsage extends UsageTotals {
  readonly name: string;
  readonly kind: 'directory' | 'file' | 'symlink';
  readonly owner: string;
  readonly modifiedMs: number;
  readonly children?: readonly ChildSpaceUsage[];
  readonly rest?: UnlistedEntryTotals;
}

/** Totals of the entries that are not listed individually. */
export interface UnlistedEntryTotals extends UsageTotals {
  readonly count: number;
}

export interface Quota {
  readonly names: number | null;
  readonly namesUsed: number;
  readonly spaceBytes: number | null;
  readonly spaceUsedBytes: number;
}

export interface DirectorySpaceUsage extends UsageTotals {
  /** True when the sums leave out directories that the user may not read. */
  readonly partial?: boolean;
  readonly path: string;
  readonly kind: ChildSpaceUsage['kind'];
  readonly quota: Quota | null;
  readonly children: readonly ChildSpaceUsage[];
  readonly rest: UnlistedEntryTotals;
}

export interface FileHealthProblem {
  readonly kind: string;
  /** The kind of its cause. */
  readonly cause: string;
  readonly level: Severity;
  readonly path: string;
  readonly happened: string;
}

export interface ProblemCause extends StatusMessage {
  readonly blocks: number;
  readonly files: number;
  readonly unreadableFiles: number;
}

export interface ProblemReport {
  readonly causes: readonly ProblemCause[];
  /** False when the counts of the causes are lower bounds. */
  readonly causesComplete: boolean;
  readonly problems: readonly FileHealthProblem[];
}

export interface TimelineEvent {
  readonly atMs: number;
  readonly kind: 'namenode' | 'datanode' | 'disk' | 'safe-mode' | 'data' | 'action';
  readonly level: Severity;
  readonly text: string;
  readonly node: string | null;
  /** The operator who did it. */
  readonly user: string | null;
}

/** The details that a daemon reports about itself. */
export interface NodeDetails {
  readonly atMs: number;
  /** Why the node could not be queried. */
  readonly failure: string | null;
  readonly release: string | null;
  readonly startedMs: number | null;
  readonly memoryBytes: number | null;
  readonly openFiles: number | null;
  readonly term: number | null;
  readonly restarts: number | null;
  /** Since `startedMs`. */
  readonly readsServed: number | null;
  readonly disks: readonly (Pick<DatanodeVolume, 'type' | 'usedBytes' | 'remainingBytes'> & {
    readonly path: string;
    readonly capacityBytes: number | null;
  })[];
}

export interface EffectiveSetting {
  readonly name: string;
  readonly value: string | null;
  readonly default: string | null;
  readonly source: string;
  readonly meaning: string | null;
}

interface NamedCount {
  readonly name: string;
  readonly count: number;
}

export interface TopActivityReport {
  readonly minutes: number;
  readonly operations: readonly NamedCount[];
  readonly users: readonly NamedCount[];
  readonly jobs: readonly NamedCount[];
  readonly directories: readonly { readonly path: string; readonly count: number }[];
  readonly throttles: readonly { readonly user: string; readonly callsPerSecond: number }[];
  readonly unreachable: readonly string[];
}
