import { option, optional, types } from '@rfs/base/config';

/** Settings of the backups that namenodes take by themselves. In a federation, only those of the root group count. */
export const backupOptions = {
  backupDir: optional({
    key: 'rfs.backup.dir',
    type: types.text(),
    help: 'Directory in which the leader keeps backups of all nameservices. If unset, no automatic backups are taken.',
  }),
  backupIntervalMs: option({
    key: 'rfs.backup.interval',
    type: types.duration('ms', 1000),
    default: '6h',
    help: 'The leader takes a backup when the newest one in rfs.backup.dir is this old.',
  }),
  backupCount: option({
    key: 'rfs.backup.keep',
    type: types.integer(1),
    default: '8',
    help: 'Number of backups to keep in rfs.backup.dir. An older backup is removed only after a new one is complete.',
  }),
};
