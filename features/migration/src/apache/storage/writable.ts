import { access, constants } from 'node:fs/promises';
import { join } from 'node:path';
import { diskSpace } from '@rfs/base/disk';
import { StartRefused } from '@rfs/base/failure';
import type { ApacheStorageLocations } from './directories.js';

/** Throws StartRefused unless this user can replace files in all of Apache's directories that exist. */
export async function checkWritable({ directories }: ApacheStorageLocations): Promise<void> {
  for (const path of directories.flatMap((directory) => [directory, join(directory, 'current')])) {
    await access(path, constants.W_OK).catch(({ code }: NodeJS.ErrnoException) => {
      if (code !== 'ENOENT')
        throw new StartRefused(
          `${path} is not writable (${code}). Run this as its owner, and check that it is mounted for writing`,
        );
    });
  }
}

/** Throws StartRefused unless each name directory has space for an image. */
export async function checkSpaceForImage(
  { imageDirectories }: ApacheStorageLocations,
  sizeBytes: number,
): Promise<void> {
  for (const directory of imageDirectories) {
    if ((await diskSpace(directory)).availableBytes < sizeBytes)
      throw new StartRefused(`${directory} has too little space for an image of ${sizeBytes} bytes. Free some space`);
  }
}
