import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { catchFileNotFound } from '@rfs/base/disk';
import { StartRefused } from '@rfs/base/failure';
import { BackupDecoder, type BackupPage, type BackupSummary, visitBackupPageRows } from '../federation/index.js';
import { rowValueAfterRestore } from '../namespace/index.js';
import type { StoreCopyTarget } from './copy-sources-and-targets.js';

const READ_BYTES = 1 << 20;

/**
 * Checks the bytes of a backup, and passes each chunk to `take` before it reads the next one. Throws like
 * `BackupDecoder`.
 * @param name identifies the backup in messages
 */
export async function checkBackup(
  name: string,
  bytes: AsyncIterable<Uint8Array>,
  take?: (chunk: Uint8Array, pages: readonly BackupPage[]) => Promise<void>,
): Promise<BackupSummary> {
  const decoder = new BackupDecoder(name);
  for await (const chunk of bytes) {
    const pages = decoder.push(chunk);
    await take?.(chunk, pages);
  }
  return decoder.end();
}

/** Checks a whole file, and gives each of its pages to `take`. Throws StartRefused or NewerRelease. */
export async function readBackup(path: string, take?: (page: BackupPage) => Promise<void>): Promise<BackupSummary> {
  const found = await catchFileNotFound(stat(path), undefined);
  if (found?.isFile() !== true) throw new StartRefused(`${path} ${found ? 'is not a regular file' : 'does not exist'}`);
  return checkBackup(path, createReadStream(path, { highWaterMark: READ_BYTES }), async (_piece, pages) => {
    for (const page of pages) await take?.(page);
  });
}

/** Copies the rows of one nameservice from a file that was checked before. Throws StartRefused if it has changed since. */
export async function copyRowsFromBackup(
  file: string,
  backup: BackupSummary,
  number: number,
  target: StoreCopyTarget,
): Promise<void> {
  const again = await readBackup(file, async ({ nameservice, rows }) => {
    if (nameservice !== number) return;
    await target.write((put) => visitBackupPageRows(rows, (key, value) => put(key, rowValueAfterRestore(key, value))));
  });
  if (again.timeMs !== backup.timeMs) throw new StartRefused(`${file} was replaced while it was read. Run this again`);
}
