import type { Feature } from '@rfs/cli/contract';
import { backupOptions } from './settings.js';

/** Backups of the namespace, and their restore. */
export const backup: Feature = {
  commands: {
    backup: {
      summary: 'write the namespace of a running cluster to a file, or check such a file',
      load: async () => (await import('./command/backup.js')).backup,
    },
    restore: {
      summary: 'prepare a stopped namenode from a backup, or after the others are lost, and show what is lost',
      load: async () => (await import('./command/restore.js')).restore,
    },
  },
  settings: backupOptions,
  namenode: async () => (await import('./server/namenode.js')).namenode,
};
