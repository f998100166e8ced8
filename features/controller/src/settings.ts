import { option, types } from '@rfs/base/config';

/** Settings of the federation's controller. Only those of the root group count. */
export const controllerOptions = {
  controllerActs: option({
    key: 'rfs.federation.controller.acts',
    type: types.choice('never', 'members', 'always'),
    default: 'never',
    help: 'When the controller follows its own advice. With members it gives out and takes back spares, but moves nothing. The value always is experimental.',
  }),
  controllerMaxCalls: option({
    key: 'rfs.federation.controller.max-calls',
    type: types.integer(1),
    default: '30000',
    help: 'The calls a second above which a nameservice should give a subtree away.',
  }),
  controllerMaxEntries: option({
    key: 'rfs.federation.controller.max-entries',
    type: types.integer(1),
    default: '100000000',
    help: 'The files and directories above which a nameservice should give a subtree away.',
  }),
  stabilizationWindowMs: option({
    key: 'rfs.federation.controller.stabilization-window',
    type: types.duration('ms', 1000),
    default: '1m',
    help: 'How long a load must last before the controller advises anything. Its pauses between moves are multiples of this.',
  }),
  deadMemberMs: option({
    key: 'rfs.federation.controller.dead-member',
    type: types.duration('ms', 1000),
    default: '10m',
    help: 'How long a member must be silent before a spare should replace it.',
  }),
};
