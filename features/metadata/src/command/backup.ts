import { join, resolve } from 'node:path';
import type { CommandContext } from '@rfs/cli/contract';
import type { BackupTables } from '../export/backup.js';
import type { ExportCache } from './export-cache.js';
import { writeFileAtomically } from './local-files.js';

/** The option of the commands that can read a backup. */
export const BACKUP_FILE_CLI_OPTION = {
  type: 'string',
  describe: 'Read this backup file (from "rfs backup") instead of the cluster',
} as const;

/** Runs `work` with the tables of a backup; without a file, with undefined. */
export async function withBackupTables<T>(
  file: string | undefined,
  { workingDirectory }: CommandContext,
  work: (tables: BackupTables | undefined) => Promise<T>,
): Promise<T> {
  if (file === undefined) return work(undefined);
  // PERF: other queries do not load the namenode's code.
  const { openBackupTables } = await import('../export/backup.js');
  const tables = await openBackupTables(resolve(workingDirectory, file));
  return work(tables).finally(() => tables.close());
}

/** The tables for a query. They are files next to the unpacked backup, and are deleted with it. */
export function backupTablesForQuery(backup: BackupTables): Pick<ExportCache, 'get'> {
  let count = 0;
  return {
    async get(table, path) {
      const file = join(backup.directory, `${++count}.parquet`);
      const { bytes, time } = backup.export({ path, table, format: 'parquet', columns: undefined });
      await writeFileAtomically(file, bytes);
      return { file, time, hasNames: true };
    },
  };
}
