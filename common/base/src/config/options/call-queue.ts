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
    help: 'The number of priority levels. The more a user has cost recently, the higher is the number of their level.',
  }),
  priorityWeights: optional({
    key: `${IPC}.faircallqueue.multiplexer.weights`,
    type: positiveIntegers(),
    help: "The weight of a user at each level. Users who wait get the namenode's time by their weights: 8,4,2,1 for four levels.",
  }),
  priorityThresholds: optional({
    key: `${IPC}.decay-scheduler.thresholds`,
    type: positiveIntegers(),
    help: 'The percentages of the recent cost from which a user has level 1, 2 and so on: 13,25,50 for four levels.',
  }),
  decayPeriodMs: option({
    key: `${IPC}.decay-scheduler.period-ms`,
    type: integer(1),
    default: '5000',
    help: 'How often the recent cost of each user decays, in ms.',
  }),
  decayFactor: option({
    key: `${IPC}.decay-scheduler.decay-factor`,
    type: decimal(0, 0.99),
    default: '0.5',
    help: 'The part of the recent cost that is left after each period.',
  }),
  callQueueServiceUsers: option({
    key: `${IPC}.decay-scheduler.service-users`,
    type: list(),
    default: '',
    help: 'Users who always have level 0, however much they cost.',
  }),
  costliestUsersShown: option({
    key: `${IPC}.decay-scheduler.metrics.top.user.count`,
    type: integer(1),
    default: '10',
    help: 'How many of the costliest users JMX names.',
  }),
  costProvider: optional({
    key: `${IPC}.cost-provider.impl`,
    type: text(),
    help: 'A call costs the time that it takes. With org.apache.hadoop.ipc.WeightedTimeCostProvider, the next two keys weight it.',
  }),
  readCostWeight: option({
    key: `${IPC}.weighted-cost.lockshared`,
    type: integer(1),
    default: '10',
    help: 'The weight of the time for reading and for checking calls.',
  }),
  changeCostWeight: option({
    key: `${IPC}.weighted-cost.lockexclusive`,
    type: integer(0),
    default: '100',
    help: 'The weight of the time for applying changes.',
  }),
  backoff: option({
    key: `${IPC}.backoff.enable`,
    type: boolean(),
    default: 'false',
    help: 'Whether a user with 1,000 waiting calls is told to try again later. Otherwise the namenode only reads more slowly.',
  }),
  rpcCallsPerUser: option({
    key: 'rfs.rpc.user.calls.max',
    type: integer(1),
    default: '8192',
    help: 'With so many unanswered calls of one user, a namenode stops reading from those of their connections that have one.',
  }),
  openFilesPerUser: option({
    key: 'rfs.namenode.open-files.max-per-user',
    type: integer(1),
    default: '1000000',
    help: 'The most files that the clients of one user may have open for writing in one nameservice.',
  }),
};
