import { join } from 'node:path';
import { promisify } from 'node:util';
import { StoreCorruption } from '@rfs/base/store';
import { startThread } from '@rfs/base/threads';
import type { OfflineCommandEnv } from '../environment/index.js';
import { LMDB_FILE, type ReplaceableLmdbStore } from '../store/index.js';
import { fsyncPath, removeDirectory } from './directories/copy.js';
import { CHECKPOINT_STAGING_DIRECTORY } from './directories/files.js';
import { readClosedStoreLogPosition } from './store-check.js';

/** The methods of store-check-thread.ts. */
export interface StoreCheckMethods {
  /** Resolves with `StoreCorruption.finding`; undefined for an intact store. */
  findDamage(directory: string): Promise<string | undefined>;
}

const THREAD = new URL('./store-check-thread.js', import.meta.url);

/**
 * Writes a durable, verified copy of an open store into a name directory. Rejects with StoreCorruption, with an error
 * of the disk, or after `stop`, and then leaves nothing behind.
 * @param keep moves the file to its final place. `index` is the last log entry in the copy
 */
export async function withVerifiedCopy(
  { store, ...env }: Pick<OfflineCommandEnv, 'disk' | 'clock'> & { readonly store: ReplaceableLmdbStore },
  nameDirectory: string,
  stop: AbortSignal,
  keep: (file: string, index: number) => Promise<void>,
): Promise<void> {
  const staging = join(nameDirectory, CHECKPOINT_STAGING_DIRECTORY);
  const file = join(staging, LMDB_FILE);
  await removeDirectory(staging);
  try {
    await promisify(store.hotCopy.bind(store))(staging);
    await fsyncPath(file);
    await verifyInThread(staging, stop);
    await keep(file, (await readClosedStoreLogPosition(env, staging, 0)).index);
  } finally {
    await removeDirectory(staging);
  }
}

/** Verifies a store that is not open. Rejects with StoreCorruption, or after `stop`. */
export async function verifyInThread(directory: string, stop: AbortSignal): Promise<void> {
  stop.throwIfAborted();
  const thread = startThread<StoreCheckMethods>(THREAD);
  stop.addEventListener('abort', thread.kill);
  try {
    const finding = await thread.channel.call('findDamage', directory);
    if (finding !== undefined) throw new StoreCorruption(finding);
  } finally {
    stop.removeEventListener('abort', thread.kill);
    thread.close();
  }
}
