import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';

/** Removes the entries of a directory whose names match, with all that is in them. */
export async function removeMatchingFiles(directory: string, names: RegExp): Promise<void> {
  for (const name of await readdir(directory)) {
    if (names.test(name)) await rm(join(directory, name), { recursive: true });
  }
}
