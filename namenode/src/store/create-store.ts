import { dirname, join } from 'node:path';
import type { Disk } from '@rfs/base/env';
import { LMDB_FILE, openLmdbStore, removeLmdbStore } from './lmdb.js';

/**
 * Creates an empty store in the directory `path`, unless there is one. The store gets its final name only once it is
 * durable, and then that name is durable too. LMDB itself syncs neither the first bytes of its file nor the names. But
 * the journal is compacted up to what the store contains, so the store must not get lost.
 */
export async function createLmdbStore(disk: Disk, path: string): Promise<void> {
  if (disk.exists(join(path, LMDB_FILE))) return;
  const made = `${path}.new`;
  removeLmdbStore(made);
  removeLmdbStore(path);
  const store = openLmdbStore(made);
  await ended((done) => store.close(done));
  const file = disk.open(join(made, LMDB_FILE));
  await ended((done) => file.sync(done));
  file.close();
  disk.syncDirectorySync(made);
  disk.rename(made, path);
  disk.syncDirectorySync(dirname(path));
}

function ended(begin: (done: (error: Error | null) => void) => void): Promise<void> {
  return new Promise((resolve, reject) => begin((error) => (error === null ? resolve() : reject(error))));
}
