/** The types of /api/v1, derived from the server's schemas. Sizes are bytes, times ms since 1970; null is unknown. */

import type {
  ClusterOverview,
  ConsoleLiveUpdates,
  DatanodeJson,
  FederationStatusJson,
  healthReportSchema,
} from '@rfs/namenode/endpoints';
import type { Static } from '@sinclair/typebox';
import type { balancerStatusSchema } from '../../server/contract/balance.js';
import type { nodeMetricsHistorySchema } from '../../server/contract/node.js';
import type { settingsResponseSchema } from '../../server/contract/settings.js';
import type { SpaceUsageJson, spaceUsageSchema } from '../../server/contract/space.js';
import type { timelineSchema } from '../../server/contract/timeline.js';

export type { ClusterOverview, TopActivityReport } from '@rfs/namenode/endpoints';
export type { NodeDetailsJson as NodeDetails } from '../../server/contract/node.js';

export type StatusMessage = ClusterOverview['state']['sentences'][number];
export type Severity = StatusMessage['level'];
export type RemediationAdvice = NonNullable<StatusMessage['advice']>;
/** The action of a button on the overview page: a page to open, or a request to send. */
export type RecommendedAction = NonNullable<ClusterOverview['state']['next']>;
export type NamenodeStatus = ClusterOverview['namenodes'][number];

/** The metrics at one point in time; rates are per second. */
export type MetricsSample = ConsoleLiveUpdates['sample'];
export type MetricName = Exclude<keyof MetricsSample, 'atMs'>;
/** Time series of the metrics, oldest value first. */
export type MetricsHistory = Static<typeof nodeMetricsHistorySchema>;
export type TimelineEvent = Static<typeof timelineSchema>['events'][number];
export type EffectiveSetting = Static<typeof settingsResponseSchema>['settings'][number];

export type DatanodeStatus = DatanodeJson;
export type DatanodeVolume = NonNullable<DatanodeStatus['volumes']>[number];
export type BalancerStatus = Static<typeof balancerStatusSchema>;

export type ChildSpaceUsage = SpaceUsageJson;
export type DirectorySpaceUsage = Required<Static<typeof spaceUsageSchema>>;
export type UnlistedEntryTotals = DirectorySpaceUsage['rest'];
export type Quota = NonNullable<DirectorySpaceUsage['quota']>;

export type ProblemReport = Pick<Static<typeof healthReportSchema>, 'causes' | 'causesComplete' | 'problems'>;
export type ProblemCause = ProblemReport['causes'][number];
export type FileHealthProblem = ProblemReport['problems'][number];

export type FederationStatus = FederationStatusJson;
export type NameserviceStatus = FederationStatus['nameservices'][number];
export type NameserviceMember = NameserviceStatus['members'][number];
export type MountPointOwner = FederationStatus['mountPoints'][number]['owners'][number];
export type SubtreeMove = FederationStatus['moves'][number];
export type FederationAdvice = NonNullable<FederationStatus['controller']>['advice'][number];
