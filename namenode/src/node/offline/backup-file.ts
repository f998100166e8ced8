import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { unlessAbsent } from '@rfs/base/disk';
import { StartRefused } from '@rfs/base/failure';
import { BackupDecoder, type BackupPage, type BackupSummary, visitRows } from '../../federation/index.js';
import { restoredValue } from '../../namespace/index.js';
import type { Target } from './state-ends.js';

const READ_BYTES = 1 << 20;

/**
 * Checks the bytes of a backup, and passes each chunk to `take` before it reads the next one. Throws like
 * `BackupDecoder`.
 * @param name identifies the backup in messages
 */
export async function checkBackup(
  name: string,
  bytes: AsyncIterable<Uint8Array>,
  take?: (piece: Uint8Array, pages: readonly BackupPage[]) => Promise<void>,
): Promise<BackupSummary> {
  const decoder = new BackupDecoder(name);
  for await (const piece of bytes) {
    const pages = decoder.push(piece);
    await take?.(piece, pages);
  }
  return decoder.end();
}

/** Checks a whole file, and gives each of its pages to `take`. Throws StartRefused or NewerRelease. */
export async function readBackup(path: string, take?: (page: BackupPage) => Promise<void>): Promise<BackupSummary> {
  const found = await unlessAbsent(stat(path), undefined);
  if (found?.isFile() !== true) throw new StartRefused(`${path} ${found ? 'is not a regular file' : 'does not exist'}`);
  return checkBackup(path, createReadStream(path, { highWaterMark: READ_BYTES }), async (_piece, pages) => {
    for (const page of pages) await take?.(page);
  });
}

/** Copies the rows of one nameservice from a file that was checked before. Throws StartRefused if it has changed since. */
export async function copyRows(file: string, backup: BackupSummary, number: number, target: Target): Promise<void> {
  const again = await readBackup(file, async ({ nameservice, rows }) => {
    if (nameservice !== number) return;
    await target.write((put) => visitRows(rows, (key, value) => put(key, restoredValue(key, value))));
  });
  if (again.timeMs !== backup.timeMs) throw new StartRefused(`${file} was replaced while it was read. Run this again`);
}
