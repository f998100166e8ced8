import { option, optional } from '../option.js';
import { boolean, decimal, integer, list, positiveIntegers, text } from '../types.js';

/** In these keys, the number of the namenode's RPC port takes the place of this text. */
export const PORT_IN_KEY = '[port_number]';
const IPC = `ipc.${PORT_IN_KEY}`;

/** Settings of how a namenode shares its time between users (FairCallQueue, DecayRpcScheduler). */
export const callQueueOptions = {
  priorityLevels: option({
    key: `${IPC}.scheduler.priority.levels`,
    type: integer(1, 32),
    default: '4',
    help: 'Number of priority levels. Users with a higher recent cost are assigned a higher level, which has a lower priority.',
  }),
  priorityWeights: optional({
    key: `${IPC}.faircallqueue.multiplexer.weights`,
    type: positiveIntegers(),
    help: "Weight of each priority level. Users with queued calls share the namenode's time by these weights: 8,4,2,1 for four levels.",
  }),
  priorityThresholds: optional({
    key: `${IPC}.decay-scheduler.thresholds`,
    type: positiveIntegers(),
    help: 'Percentages of the total recent cost at which a user moves to level 1, 2 and so on: 13,25,50 for four levels.',
  }),
  decayPeriodMs: option({
    key: `${IPC}.decay-scheduler.period-ms`,
    type: integer(1),
    default: '5000',
    help: "Interval at which each user's recent cost decays, in ms.",
  }),
  decayFactor: option({
    key: `${IPC}.decay-scheduler.decay-factor`,
    type: decimal(0, 0.99),
    default: '0.5',
    help: 'Factor by which the recent cost is multiplied after each decay period.',
  }),
  callQueueServiceUsers: option({
    key: `${IPC}.decay-scheduler.service-users`,
    type: list(),
    default: '',
    help: 'Users who always have priority level 0, regardless of their cost.',
  }),
  costliestUsersShown: option({
    key: `${IPC}.decay-scheduler.metrics.top.user.count`,
    type: integer(1),
    default: '10',
    help: 'Number of top users by cost that JMX reports.',
  }),
  costProvider: optional({
    key: `${IPC}.cost-provider.impl`,
    type: text(),
    help: 'The cost of a call is its processing time. With org.apache.hadoop.ipc.WeightedTimeCostProvider, the next two keys weight that time.',
  }),
  readCostWeight: option({
    key: `${IPC}.weighted-cost.lockshared`,
    type: integer(1),
    default: '10',
    help: 'Weight of the time spent on reads and on validating calls.',
  }),
  changeCostWeight: option({
    key: `${IPC}.weighted-cost.lockexclusive`,
    type: integer(0),
    default: '100',
    help: 'Weight of the time spent applying changes.',
  }),
  backoff: option({
    key: `${IPC}.backoff.enable`,
    type: boolean(),
    default: 'false',
    help: 'Whether a user with 1,000 queued calls is told to back off and retry. Otherwise the namenode only reads requests more slowly.',
  }),
  rpcCallsPerUser: option({
    key: 'rfs.rpc.user.calls.max',
    type: integer(1),
    default: '8192',
    help:
      'Maximum number of outstanding calls per user. At this limit, the namenode stops reading from each of the ' +
      "user's connections that has an outstanding call.",
  }),
  openFilesPerUser: option({
    key: 'rfs.namenode.open-files.max-per-user',
    type: integer(1),
    default: '1000000',
    help: 'Maximum number of files that one user can have open for writing in one nameservice.',
  }),
};
