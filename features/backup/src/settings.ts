import { defineOption, defineOptionalOption, types } from '@rfs/base/config';

/** Settings of the backups that namenodes take by themselves. In a federation, only those of the root group count. */
export const backupOptions = {
  backupDir: defineOptionalOption({
    key: 'rfs.backup.dir',
    type: types.stringSetting(),
    help: 'Directory in which the leader keeps backups of all nameservices. If unset, no automatic backups are taken.',
  }),
  backupIntervalMs: defineOption({
    key: 'rfs.backup.interval',
    type: types.durationSetting('ms', 1000),
    default: '6h',
    help: 'The leader takes a backup when the newest one in rfs.backup.dir is this old.',
  }),
  backupCount: defineOption({
    key: 'rfs.backup.keep',
    type: types.integerSetting(1),
    default: '8',
    help: 'Number of backups to keep in rfs.backup.dir. An older backup is removed only after a new one is complete.',
  }),
};
