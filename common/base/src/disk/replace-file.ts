import { readFile, rename, rm, writeFile } from 'node:fs/promises';
import { unlessAbsent } from './absent.js';

/** The text of a file; undefined when it does not exist. */
export function readText(path: string): Promise<string | undefined> {
  return unlessAbsent(readFile(path, 'utf8'), undefined);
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
