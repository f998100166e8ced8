import { defineOption, defineOptionalOption } from '../option.js';
import {
  booleanSetting,
  decimalSetting,
  integerSetting,
  listSetting,
  positiveIntegersSetting,
  stringSetting,
} from '../option-types.js';

/** In these keys, the number of the namenode's RPC port takes the place of this text. */
export const KEY_PORT_PLACEHOLDER = '[port_number]';
const IPC = `ipc.${KEY_PORT_PLACEHOLDER}`;

/** Settings of how a namenode shares its time between users (FairCallQueue, DecayRpcScheduler). */
export const callQueueOptions = {
  priorityLevels: defineOption({
    key: `${IPC}.scheduler.priority.levels`,
    type: integerSetting(1, 32),
    default: '4',
    help: 'Number of priority levels. Users with a higher recent cost are assigned a higher level, which has a lower priority.',
  }),
  priorityWeights: defineOptionalOption({
    key: `${IPC}.faircallqueue.multiplexer.weights`,
    type: positiveIntegersSetting(),
    help: "Weight of each priority level. Users with queued calls share the namenode's time by these weights: 8,4,2,1 for four levels.",
  }),
  priorityThresholds: defineOptionalOption({
    key: `${IPC}.decay-scheduler.thresholds`,
    type: positiveIntegersSetting(),
    help: 'Percentages of the total recent cost at which a user moves to level 1, 2 and so on: 13,25,50 for four levels.',
  }),
  decayPeriodMs: defineOption({
    key: `${IPC}.decay-scheduler.period-ms`,
    type: integerSetting(1),
    default: '5000',
    help: "Interval at which each user's recent cost decays, in ms.",
  }),
  decayFactor: defineOption({
    key: `${IPC}.decay-scheduler.decay-factor`,
    type: decimalSetting(0, 0.99),
    default: '0.5',
    help: 'Factor by which the recent cost is multiplied after each decay period.',
  }),
  callQueueServiceUsers: defineOption({
    key: `${IPC}.decay-scheduler.service-users`,
    type: listSetting(),
    default: '',
    help: 'Users who always have priority level 0, regardless of their cost.',
  }),
  costliestUsersShown: defineOption({
    key: `${IPC}.decay-scheduler.metrics.top.user.count`,
    type: integerSetting(1),
    default: '10',
    help: 'Number of top users by cost that JMX reports.',
  }),
  costProvider: defineOptionalOption({
    key: `${IPC}.cost-provider.impl`,
    type: stringSetting(),
    help: 'The cost of a call is its processing time. With org.apache.hadoop.ipc.WeightedTimeCostProvider, the next two keys weight that time.',
  }),
  readCostWeight: defineOption({
    key: `${IPC}.weighted-cost.lockshared`,
    type: integerSetting(1),
    default: '10',
    help: 'Weight of the time spent on reads and on validating calls.',
  }),
  changeCostWeight: defineOption({
    key: `${IPC}.weighted-cost.lockexclusive`,
    type: integerSetting(0),
    default: '100',
    help: 'Weight of the time spent applying changes.',
  }),
  backoff: defineOption({
    key: `${IPC}.backoff.enable`,
    type: booleanSetting(),
    default: 'false',
    help: 'Whether a user with 1,000 queued calls is told to back off and retry. Otherwise the namenode only reads requests more slowly.',
  }),
  rpcWorkers: defineOption({
    key: 'rfs.namenode.rpc.workers',
    variable: 'RFS_NAMENODE_RPC_WORKERS',
    type: integerSetting(0, 64),
    default: '0',
    help:
      'Number of worker threads that own the RPC connections and serve the frequent reads. With 0, the main thread does ' +
      'everything. Set it to the number of cores minus two, at most 8, only if reads saturate the main thread: workers triple ' +
      "a single client's latency, and do not speed up changes.",
  }),
  openFilesPerUser: defineOption({
    key: 'rfs.namenode.open-files.max-per-user',
    type: integerSetting(1),
    default: '1000000',
    help:
      'Maximum number of files that one user can have open for writing in one nameservice. Lower it to limit the ' +
      "namenode's memory that one user can occupy.",
  }),
};
