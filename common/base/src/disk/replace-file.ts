import { readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { catchFileNotFound } from './error-codes.js';

/** The text of a file; undefined when it does not exist. Throws if it is longer than `maxBytes`. */
export async function readTextIfExists(path: string, maxBytes: number): Promise<string | undefined> {
  const found = await catchFileNotFound(stat(path), undefined);
  if (found === undefined) return undefined;
  if (found.size > maxBytes) throw new Error(`${path} has ${found.size} bytes, and at most ${maxBytes} are read`);
  return readFile(path, 'utf8');
}

/** Replaces a file without blocking the event loop. After a crash it has the old or the new content. */
export async function replaceFile(path: string, text: string): Promise<void> {
  const fresh = `${path}.new`;
  try {
    await writeFile(fresh, text, { flush: true });
    await rename(fresh, path);
  } finally {
    await rm(fresh, { force: true });
  }
}
