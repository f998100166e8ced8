import { createReadStream } from 'node:fs';
import { open, realpath, rename, rm, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { diskSpace, unlessAbsent } from '@rfs/base/disk';
import { StartRefused } from '@rfs/base/failure';
import { BackupDecoder, type BackupPage, type BackupSummary } from '../../admin/index.js';

const OWNER_ONLY = 0o600;
const READ_BYTES = 1 << 20;
/** A sync of more bytes at once would hold up a journal on the same disk. */
const SYNC_BYTES = 4 << 20;

/** LMDB maps its lock file into memory. Without room for that, the process ends with SIGBUS and no message. */
const MIN_FREE_BYTES = 1 << 20;

/** The end of the name of a backup that is being written. */
export const UNFINISHED = '.part';

/**
 * Checks the bytes of a backup, and gives each piece to `take` before it reads the next one. Throws like `BackupDecoder`.
 * @param name stands for the backup in messages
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

/**
 * Writes a backup into a file that only its owner may read. The file gets its name when it is complete, checked and durable, so
 * a failure leaves an earlier backup of this name as it is. A symbolic link stays.
 */
export async function saveBackup(path: string, bytes: AsyncIterable<Uint8Array>): Promise<BackupSummary> {
  if ((await unlessAbsent(stat(path), undefined))?.isFile() === false)
    throw new StartRefused(`${path} is not a regular file. Name a file, or "-" for standard output`);
  const place = await unlessAbsent(realpath(path), path);
  const unfinished = `${place}.${process.pid}${UNFINISHED}`;
  const file = await open(unfinished, 'wx', OWNER_ONLY);
  try {
    let unsyncedBytes = 0;
    const summary = await checkBackup('the answer of the namenode', bytes, async (piece) => {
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

/** Throws StartRefused if the disk of a name directory has no room even for an empty store. */
export async function checkRoom(directory: string): Promise<void> {
  const { availableBytes } = await diskSpace(directory);
  if (availableBytes < MIN_FREE_BYTES)
    throw new StartRefused(`The disk of ${directory} is full. Make room, and run this again`);
}
