import { readFile } from 'node:fs/promises';
import { catchFileNotFound } from './error-codes.js';

/** How many files and sockets this process may have open; undefined where the system does not report a limit. */
export async function descriptorLimit(): Promise<number | undefined> {
  const limits = await catchFileNotFound(readFile('/proc/self/limits', 'utf8'), '');
  const limit = /^Max open files +(\d+)/m.exec(limits)?.[1];
  return limit === undefined ? undefined : Number(limit);
}
