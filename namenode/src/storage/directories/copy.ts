import { copyFile, mkdir, open, readdir, rename, rm, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { catchFileNotFound } from '@rfs/base/disk';

/** Makes a file, or the names in a directory, durable. */
export async function fsyncPath(path: string): Promise<void> {
  const file = await open(path, 'r');
  await file.sync().finally(() => file.close());
}

/** Removes a directory with its content, if it exists. */
export function removeDirectory(path: string): Promise<void> {
  return rm(path, { recursive: true, force: true });
}

/** Moves a durable file to `to`, replacing any file there. After a crash, `to` is either the old or the new file. */
export async function moveFileReplacing(from: string, to: string): Promise<void> {
  await rename(from, to);
  await fsyncPath(dirname(to));
}

/**
 * Replaces the directory `to` by one with these files of `from`. The old content stays until the copy is durable. After a
 * crash, `to` has all of the old or all of the new content, or is missing.
 */
export async function replaceDirectory(from: string, names: readonly string[], to: string): Promise<void> {
  const [made, old] = [`${to}.new`, `${to}.old`];
  await removeDirectory(made);
  await removeDirectory(old);
  await mkdir(made);
  for (const name of names) {
    await copyFile(join(from, name), join(made, name));
    await fsyncPath(join(made, name));
  }
  await fsyncPath(made);
  await catchFileNotFound(rename(to, old), undefined);
  await moveFileReplacing(made, to);
  await removeDirectory(old);
}

/** The size of a file and the time of its last change; undefined if it does not exist. */
export function statIfExists(path: string): Promise<{ readonly size: number; readonly mtimeMs: number } | undefined> {
  return catchFileNotFound(stat(path), undefined);
}

/** The total size of the files below a directory. */
export async function directoryBytes(path: string): Promise<number> {
  let bytes = 0;
  for (const name of await readdir(path, { recursive: true })) bytes += (await stat(join(path, name))).size;
  return bytes;
}
