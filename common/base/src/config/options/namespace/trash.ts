import { option } from '../../option.js';
import { boolean, decimal, text } from '../../types.js';

/** Settings of the trash, for `-rm` and the namenode (TrashPolicyDefault). */
export const trashOptions = {
  trashIntervalMinutes: option({
    key: 'fs.trash.interval',
    type: decimal(0),
    default: '0',
    help: 'Minutes after which files in the trash are deleted; 0 disables the trash.',
  }),
  trashCheckpointMinutes: option({
    key: 'fs.trash.checkpoint.interval',
    type: decimal(),
    default: '0',
    help:
      'Minutes between checkpoints of the trash. A checkpoint groups the files that were deleted since the last ' +
      'one. 0, or more than fs.trash.interval, means fs.trash.interval.',
  }),
  trashCleansRoots: option({
    key: 'fs.trash.clean.trashroot.enable',
    type: boolean(),
    default: 'false',
    help: 'Whether files in a trash directory that belong to no trash checkpoint are also deleted.',
  }),
  homePrefix: option({
    key: 'dfs.user.home.dir.prefix',
    type: text(),
    default: '/user',
    help: 'The parent of all home directories.',
  }),
};
