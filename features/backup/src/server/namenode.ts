import { resolve } from 'node:path';
import type { Readable } from 'node:stream';
import { isSecure } from '@rfs/base/config';
import { ROOT_GROUP } from '@rfs/base/ids';
import type { BackupStatus } from '@rfs/namenode/endpoints';
import { nodeConfigOf } from '@rfs/namenode/environment';
import type { FeatureStartContext, NamenodeFeature } from '@rfs/namenode/node';
import { backupOptions as options } from '../settings.js';
import { addBackupRoute, BACKUP_API_PATH, BACKUP_OPENAPI_OPERATION } from './endpoint.js';
import { BackupSchedule } from './schedule.js';
import { openBackupStream } from './stream.js';

export const backupNamenodeFeature: NamenodeFeature = {
  name: 'backup',
  routeAccess: { user: BACKUP_API_PATH },
  start(serving) {
    const {
      config,
      env: { log },
      state,
      api,
    } = serving;
    const open = () => openBackupStream(state.backups, isSecure(config));
    const openBackup = async (user: string) => {
      const bytes = await open();
      log.info('a user requested a backup', { user });
      return bytes.on('error', ({ message }) =>
        log.warn('a backup requested by a user failed', { user, reason: message }),
      );
    };
    const backups = startSchedule(serving, open);
    return {
      plugin: (scope) => addBackupRoute(scope, { callers: api.callers, openBackup }),
      paths: { [BACKUP_API_PATH]: { get: BACKUP_OPENAPI_OPERATION } },
      status: () => ({ backups: backups() }),
    };
  },
};

/** Starts the scheduled backups, if the settings name a directory and this is the root group. Returns what reads their status. */
function startSchedule(
  { config, env: { clock, log }, machine, blocks, group, metrics, lifecycle }: FeatureStartContext,
  open: () => Promise<Readable>,
): () => BackupStatus | undefined {
  const directory = config.get(options.backupDir);
  if (directory === undefined || nodeConfigOf(config).additional !== undefined) return () => undefined;
  const intervalMs = config.get(options.backupIntervalMs);
  const schedule = new BackupSchedule(
    {
      clock,
      log,
      clusterId: () => machine.identity?.clusterId,
      // After a restore that no operator has accepted yet, new backups would displace the good ones.
      mayTake: () => group.leading && (machine.federation?.self ?? ROOT_GROUP) === ROOT_GROUP && !blocks.safeMode.on,
      open,
    },
    { directory: resolve(directory), intervalMs, keptCount: config.get(options.backupCount) },
  );
  metrics.measure('rfs_backup_interval_seconds', options.backupIntervalMs.key, () => intervalMs / 1000);
  metrics.measure(
    'rfs_backup_age_seconds',
    'Age of the newest complete backup in the directory of this namenode; +Inf without one',
    () => (clock.nowMs() - (schedule.status?.lastMs ?? Number.NEGATIVE_INFINITY)) / 1000,
  );
  lifecycle.add('scheduled backups', () => schedule.close());
  void schedule.run();
  return () => schedule.status;
}
