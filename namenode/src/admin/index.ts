// The administrative operations: dfsadmin, fsck, health, usage, export, backup and metasave.

export { Activity } from './activity/activity.js';
export { forecastCapacity, type Growth, growthOf } from './activity/forecast.js';
export { type Columns, History, type Sample } from './activity/history.js';
export { Latencies } from './activity/latencies.js';
export { EVENT_KINDS, NORMAL, subjectOf, type Timeline, type TimelineEvent } from './activity/timeline.js';
export { joinTopReports, type TopReport } from './activity/top-calls.js';
export { BalancerBlocks } from './balancer-blocks.js';
export {
  type AccessQuery,
  findOpenFiles,
  type OpenFiles,
  type Rights,
  readAccess,
  readRights,
  type UserAccess,
} from './browsing.js';
export type { BlockCause } from './causes.js';
export { clusterCalls } from './cluster.js';
export { corruptFileCalls, corruptFilesOfAll } from './corrupt-files.js';
export { dfsAdminCalls, isUpgradeFinalized } from './dfsadmin.js';
export { type FederationAdmin, federationCalls } from './federation-calls.js';
export type { FsckRequest } from './fsck/fsck.js';
export { Fsck } from './fsck/fsck.js';
export type { LossLine } from './fsck/losses.js';
export { SharedCorruptList } from './fsck/shared-corrupt-list.js';
export type { FsckParts } from './fsck/whole-tree.js';
export { findProblems, type HealthReport, PROBLEM_KINDS, type ProblemKind, type ProblemQuery } from './health.js';
export { lostStorageCalls } from './lost-storages.js';
export { MetaFiles, metaSaveCalls } from './metasave/metasave.js';
export { jsonLines, OWNERS_CHANGED } from './parts.js';
export { checkDatanodeStop, MAX_LISTED_FILES, type StopVerdict } from './stop-check.js';
export { trialCalls } from './trial.js';
export { findKnown, findQuotas, readUsage, type Usage, type UsageQuery } from './usage.js';
