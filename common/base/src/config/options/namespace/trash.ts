import { defineOption } from '../../option.js';
import { booleanSetting, decimalSetting, stringSetting } from '../../option-types.js';

/** Settings of the trash, for `-rm` and the namenode (TrashPolicyDefault). */
export const trashOptions = {
  trashIntervalMinutes: defineOption({
    key: 'fs.trash.interval',
    type: decimalSetting(0),
    default: '0',
    help: 'Minutes after which files in the trash are deleted; 0 disables the trash.',
  }),
  trashCheckpointMinutes: defineOption({
    key: 'fs.trash.checkpoint.interval',
    type: decimalSetting(),
    default: '0',
    help:
      'Minutes between checkpoints of the trash. A checkpoint groups the files that were deleted since the last ' +
      'one. 0, or more than fs.trash.interval, means fs.trash.interval.',
  }),
  trashCleansRoots: defineOption({
    key: 'fs.trash.clean.trashroot.enable',
    type: booleanSetting(),
    default: 'false',
    help: 'Whether files in a trash directory that belong to no trash checkpoint are also deleted.',
  }),
  homePrefix: defineOption({
    key: 'dfs.user.home.dir.prefix',
    type: stringSetting(),
    default: '/user',
    help: 'The parent of all home directories.',
  }),
};
