import { defineOption, type OptionValues, types } from '@rfs/base/config';

/** Settings of the federation's controller. Only those of the root group count. */
export const controllerOptions = {
  acts: defineOption({
    key: 'rfs.federation.controller.acts',
    type: types.enumSetting('never', 'members', 'always'),
    default: 'never',
    help:
      'When the controller applies its own advice. With members, it assigns and reclaims spares, but moves no ' +
      'directories. The value always is experimental.',
  }),
  maxCalls: defineOption({
    key: 'rfs.federation.controller.max-calls',
    type: types.integerSetting(1),
    default: '30000',
    help:
      'Request rate, in calls per second, above which a subtree should move to another nameservice. Set it to the ' +
      "rate that the namenodes' machines can sustain.",
  }),
  maxEntries: defineOption({
    key: 'rfs.federation.controller.max-entries',
    type: types.integerSetting(1),
    default: '100000000',
    help:
      'Number of files and directories above which a subtree should move to another nameservice. Set it to what the ' +
      "namenodes' memory and disks can hold.",
  }),
  stabilizationWindowMs: defineOption({
    key: 'rfs.federation.controller.stabilization-window',
    type: types.durationSetting('ms', 1000),
    default: '1m',
    help: 'How long a load must persist before the controller gives advice. Cooldowns between moves are multiples of this time.',
    internal: true,
  }),
  deadMemberMs: defineOption({
    key: 'rfs.federation.controller.dead-member',
    type: types.durationSetting('ms', 1000),
    default: '10m',
    help:
      'How long a member must be unresponsive before a spare should replace it. Set it above the time that a reboot ' +
      'of a machine takes.',
  }),
};

export type ControllerSettings = OptionValues<typeof controllerOptions>;
