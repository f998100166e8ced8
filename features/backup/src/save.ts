import { open, realpath, rename, rm, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { catchFileNotFound } from '@rfs/base/disk';
import { StartRefused } from '@rfs/base/failure';
import type { BackupSummary } from '@rfs/namenode/federation';
import { checkBackup } from '@rfs/namenode/offline';

const OWNER_ONLY = 0o600;

/** Bytes written between syncs. A larger sync would stall a journal on the same disk. */
const SYNC_BYTES = 4 << 20;

/** The file name suffix of a backup that is being written. */
export const PARTIAL_BACKUP_SUFFIX = '.part';

/**
 * Writes a backup to a file that only its owner may read. The file is renamed into place once it is complete, verified
 * and durable, so a failure leaves an earlier backup of the same name intact. A symbolic link is preserved.
 */
export async function saveBackup(path: string, bytes: AsyncIterable<Uint8Array>): Promise<BackupSummary> {
  if ((await catchFileNotFound(stat(path), undefined))?.isFile() === false)
    throw new StartRefused(`${path} is not a regular file. Specify a file, or "-" for standard output`);
  const place = await catchFileNotFound(realpath(path), path);
  const unfinished = `${place}.${process.pid}${PARTIAL_BACKUP_SUFFIX}`;
  const file = await open(unfinished, 'wx', OWNER_ONLY);
  try {
    let unsyncedBytes = 0;
    const summary = await checkBackup("the namenode's response", bytes, async (piece) => {
      await file.appendFile(piece);
      unsyncedBytes += piece.length;
      if (unsyncedBytes < SYNC_BYTES) return;
      unsyncedBytes = 0;
      await file.datasync();
    });
    await file.sync();
    await rename(unfinished, place);
    const directory = await open(dirname(place));
    await directory.sync().finally(() => directory.close());
    return summary;
  } finally {
    await file.close();
    await rm(unfinished, { force: true });
  }
}
