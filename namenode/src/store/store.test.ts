import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Store } from '@rfs/base/store';
import { localStoreContractSuite } from './contract.suite.js';
import { openLmdbStore } from './lmdb.js';
import { MemoryStore } from './memory-store.js';

const directories = new Map<string, MemoryStore>();
let copies = 0;

localStoreContractSuite('memory', {
  fresh: () => ({
    store: new MemoryStore(directories),
    copyDirectory: `copy-${copies++}`,
    reopen: async (store: Store, directory?: string) =>
      directory === undefined ? (store as MemoryStore).reopen() : (directories.get(directory) as MemoryStore),
  }),
  cleanUp: () => directories.clear(),
});

const top = mkdtempSync(join(tmpdir(), 'rfs-store-'));
let places = 0;

localStoreContractSuite('LMDB', {
  fresh: () => {
    const directory = join(top, `store-${places++}`);
    return {
      store: openLmdbStore(directory),
      copyDirectory: `${directory}-copy`,
      reopen: async (_store: Store, from = directory) => openLmdbStore(from),
    };
  },
  cleanUp: () => rmSync(top, { recursive: true, force: true }),
});
