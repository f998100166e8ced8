// The files `.NAME.crc` that Hadoop keeps beside local files. Other content under such a name is a user's file.

import { lstatSync } from 'node:fs';
import { lstat, open, rm } from 'node:fs/promises';
import { catchFileNotFound } from '@rfs/base/disk';
import { baseName, joinPath, parentOf } from '../../model/path.js';
import { on } from './errors.js';
import { CHECKSUM_FILE_MAGIC } from './streams.js';

const CHECKSUM_NAME = /^\.(.+)\.crc$/s;
const MAX_NAME_BYTES = 255;

export function checksumPath(path: string): string {
  return joinPath(parentOf(path) ?? '/', `.${baseName(path)}.crc`);
}

export async function hasChecksumFile(path: string): Promise<boolean> {
  const checksums = checksumPath(path);
  if (Buffer.byteLength(baseName(checksums)) > MAX_NAME_BYTES) return false;
  return on(checksums, async () => {
    if (!lstatSync(checksums, { throwIfNoEntry: false })?.isFile()) return false;
    const file = await open(checksums);
    const { buffer } = await file
      .read({ buffer: Buffer.alloc(CHECKSUM_FILE_MAGIC.length, 1) })
      .finally(() => file.close());
    return buffer.equals(CHECKSUM_FILE_MAGIC);
  });
}

/** A checksum file without the file that it describes counts as an ordinary file. */
export async function isChecksumFile(directory: string, name: string): Promise<boolean> {
  const described = CHECKSUM_NAME.exec(name)?.[1];
  if (described === undefined) return false;
  const path = joinPath(directory, described);
  return (await on(path, () => catchFileNotFound(lstat(path), undefined))) !== undefined && hasChecksumFile(path);
}

export async function removeChecksumFile(path: string): Promise<void> {
  if (await hasChecksumFile(path)) await on(checksumPath(path), () => rm(checksumPath(path), { force: true }));
}
