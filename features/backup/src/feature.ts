import type { Feature } from '@rfs/cli/contract';
import { backupOptions } from './settings.js';

/** Backups of the namespace, and their restore. */
export const backupFeature: Feature = {
  commands: {
    backup: {
      group: 'admin',
      stability: 'stable',
      summary: 'back up the namespace of a running cluster, or verify a backup',
      load: async () => (await import('./command/backup.js')).backupCommand,
    },
    restore: {
      group: 'admin',
      stability: 'stable',
      summary: 'restore a stopped namenode from a backup, or recover it after the loss of quorum',
      load: async () => (await import('./command/restore.js')).restoreCommand,
    },
  },
  settings: backupOptions,
  namenode: async () => (await import('./server/namenode.js')).backupNamenodeFeature,
};
