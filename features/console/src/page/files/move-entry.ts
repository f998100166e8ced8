import { callWebHdfs, exists } from '../api/index.js';

/**
 * Gives an entry exactly the path `to`.
 * @throws Error if `to` exists, or the namenode refuses
 */
export async function moveEntry(from: string, to: string): Promise<void> {
  // If only one of them is a directory, the namenode's refusal does not say that `to` exists.
  if (await exists(to)) throw new Error(`${to} already exists.`);
  // Without an option, RENAME moves the entry into a directory that has the path `to`.
  await callWebHdfs('PUT', 'RENAME', from, { destination: to, renameoptions: 'NONE' });
}
