// The administrative operations: dfsadmin, fsck, health, usage, export, backup and metasave.

export { ActivityRecorder } from './activity/activity-recorder.js';
export { CallLatencies } from './activity/latencies.js';
export { estimateSpaceGrowth, forecastCapacity, type UsedSpaceGrowth } from './activity/space-growth.js';
export {
  METRICS_SAMPLE_INTERVAL_MS,
  type MetricsSample,
  type TimeSeriesColumns,
  TimeSeriesHistory,
} from './activity/time-series.js';
export {
  type ClusterEventTimeline,
  NORMAL_TIMELINE_STATE,
  TIMELINE_EVENT_KINDS,
  type TimelineEvent,
  timelineSubjectOf,
} from './activity/timeline.js';
export { mergeTopCallsReports, sampleWeightOf, type TopCalls, type TopCallsReport } from './activity/top-calls.js';
export { BalancerBlocksService } from './balancer-blocks.js';
export type { BlockProblemCause } from './block-problem-causes.js';
export { clusterCalls } from './cluster-calls.js';
export { corruptFileCalls, pageFederatedCorruptFiles } from './corrupt-files.js';
export { dfsAdminCalls, isUpgradeFinalized } from './dfsadmin.js';
export { type FederationAdmin, federationCalls } from './federation-calls.js';
export { CorruptFileListCache } from './fsck/corrupt-file-list-cache.js';
export type { FsckNameservices } from './fsck/federated-fsck.js';
export type { FsckRequest } from './fsck/fsck.js';
export { Fsck } from './fsck/fsck.js';
export type { FsckOutputStream } from './fsck/fsck-run.js';
export type { RestoreLossReportLine } from './fsck/restore-losses.js';
export {
  findHealthProblems,
  HEALTH_PROBLEM_KINDS,
  type HealthProblemKind,
  type HealthProblemQuery,
  type HealthReport,
} from './health.js';
export { lostStorageCalls } from './lost-storages.js';
export { MetaSaveDirectory, metaSaveCalls } from './metasave/metasave.js';
export { migrationTrialCalls } from './migration-trial-calls.js';
export { checkDatanodesOkToStop, MAX_OK_TO_STOP_LISTED_FILES, type OkToStopVerdict } from './ok-to-stop.js';
export { PATH_OWNERSHIP_CHANGED_REFUSAL, parseJsonLines } from './partial-results.js';
export {
  explainUserAccess,
  findOpenFiles,
  type OpenFilesReport,
  type PathAccessRights,
  readPathAccessRights,
  type UserAccessExplanation,
  type UserAccessQuery,
} from './path-queries.js';
export { type DaemonSlowOperation, findSlowCauses } from './slow-causes.js';
export {
  filterVisiblePaths,
  findQuotas,
  readSpaceUsage,
  type SpaceUsageQuery,
  type SpaceUsageReport,
} from './space-usage.js';
