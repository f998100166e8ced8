import { closeSync, constants, openSync, read, readSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { hasErrorCode } from '@rfs/base/disk';
import { type LmdbNativeDatabase, lmdbSpaceOf } from './lmdb-database.js';

const META_PAGES = 2;
const CHUNK_BYTES = 4 << 20;
/** The writes are synchronous, so that no backlog of dirty pages delays the journal. */
const TARGET_FLAGS = constants.O_WRONLY | constants.O_CREAT | constants.O_EXCL | constants.O_DSYNC;

/**
 * Copies the newest transaction from the file `from` of `database` to the new file `to`. No write may be running at the
 * call, but later ones may. Unlike in LMDB's own copy, a page that the disk cannot read (EIO) becomes zeros: it may be
 * free, and otherwise `checkLmdbFile` rejects the copy.
 */
export async function copyLmdbFile(database: LmdbNativeDatabase, from: string, to: string): Promise<void> {
  const { pageBytes, fileBytes } = lmdbSpaceOf(database);
  const source = openSync(from, 'r');
  // Later transactions do not reuse the pages that a reader can reach. They do overwrite the meta pages.
  const reader = database.useReadTransaction();
  try {
    const chunk = Buffer.allocUnsafeSlow(CHUNK_BYTES);
    let length = readSync(source, chunk, 0, META_PAGES * pageBytes, 0);
    const target = await open(to, TARGET_FLAGS);
    try {
      for (let position = 0; length > 0;) {
        for (let at = 0; at < length;) at += (await target.write(chunk, at, length - at, position + at)).bytesWritten;
        position += length;
        length = await readPages(source, chunk.subarray(0, fileBytes - position), position, pageBytes);
      }
    } finally {
      await target.close();
    }
  } finally {
    reader.done();
    closeSync(source);
  }
}

/** Resolves with the number of bytes, which may be less than requested, and is 0 at the end of the file. */
async function readPages(file: number, into: Buffer, position: number, pageBytes: number): Promise<number> {
  try {
    return await new Promise((resolve, reject) =>
      read(file, into, 0, into.length, position, (error, count) => (error ? reject(error) : resolve(count))),
    );
  } catch (error) {
    if (!hasErrorCode(error, 'EIO')) throw error;
    into.fill(0);
    if (into.length > pageBytes)
      for (let at = 0; at < into.length; at += pageBytes)
        await readPages(file, into.subarray(at, at + pageBytes), position + at, pageBytes);
    return into.length;
  }
}
