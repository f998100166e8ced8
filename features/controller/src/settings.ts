import { option, types } from '@rfs/base/config';

/** Settings of the federation's controller. Only those of the root group count. */
export const controllerOptions = {
  controllerActs: option({
    key: 'rfs.federation.controller.acts',
    type: types.choice('never', 'members', 'always'),
    default: 'never',
    help:
      'When the controller applies its own advice. With members, it assigns and reclaims spares, but moves no ' +
      'directories. The value always is experimental.',
  }),
  controllerMaxCalls: option({
    key: 'rfs.federation.controller.max-calls',
    type: types.integer(1),
    default: '30000',
    help: 'Request rate, in calls per second, above which a subtree should move to another nameservice.',
  }),
  controllerMaxEntries: option({
    key: 'rfs.federation.controller.max-entries',
    type: types.integer(1),
    default: '100000000',
    help: 'Number of files and directories above which a subtree should move to another nameservice.',
  }),
  stabilizationWindowMs: option({
    key: 'rfs.federation.controller.stabilization-window',
    type: types.duration('ms', 1000),
    default: '1m',
    help: 'How long a load must persist before the controller gives advice. Cooldowns between moves are multiples of this time.',
  }),
  deadMemberMs: option({
    key: 'rfs.federation.controller.dead-member',
    type: types.duration('ms', 1000),
    default: '10m',
    help: 'How long a member must be unresponsive before a spare should replace it.',
  }),
};
