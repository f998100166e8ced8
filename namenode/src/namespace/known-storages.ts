import { ByteReader, encoded } from '@rfs/base/bytes';
import type { StoreReader, StoreWriter } from '@rfs/base/store';
import { KnownStorage, KnownStorageCounters, type UpdateKnownStoragesCommand } from '../generated/command.js';
import { Table, tableBounds } from './rows/keys.js';
import { readRow } from './tokens/delegation-tokens.js';

/** The table is always in memory. The limit must exceed that of the block map: see StorageRecorder. */
export const MAX_KNOWN_STORAGES = 1 << 21;

const COUNTERS_KEY = keyOf('');

/**
 * Reads the table of the storages that may hold replicas. Unlike the block manager, the table survives a restart, so a
 * namenode knows which datanodes and disks have not come back.
 */
export class KnownStorages {
  private readonly tree: { readonly store: StoreReader };
  private cached = { updateCount: 0, rows: [] as KnownStorage[] };

  constructor(tree: { readonly store: StoreReader }) {
    this.tree = tree;
  }

  get count(): number {
    return countersIn(this.tree.store).count;
  }

  find(storageId: string): KnownStorage | undefined {
    return readRow(this.tree.store, keyOf(storageId), KnownStorage);
  }

  /** All storages, sorted by id. */
  all(): readonly KnownStorage[] {
    const { store } = this.tree;
    const { updateCount } = countersIn(store);
    if (updateCount !== this.cached.updateCount) {
      const rows: KnownStorage[] = [];
      store.range(...tableBounds(Table.KNOWN_STORAGES), (key, value) => {
        if (key.length > COUNTERS_KEY.length) rows.push(KnownStorage.decode(new ByteReader(value), value.length));
        return true;
      });
      this.cached = { updateCount, rows };
    }
    return this.cached.rows;
  }
}

/** Removes, adds and replaces rows. Idempotent, except for the counter of updates. */
export function updateKnownStorages(writer: StoreWriter, { added, removedIds }: UpdateKnownStoragesCommand): void {
  let { count, updateCount } = countersIn(writer);
  for (const key of removedIds.map(keyOf)) {
    if (writer.get(key) === undefined) continue;
    writer.delete(key);
    count--;
  }
  for (const storage of added) {
    const key = keyOf(storage.storageId);
    if (writer.get(key) === undefined) count++;
    writer.put(key, encoded(KnownStorage, storage));
  }
  writer.put(COUNTERS_KEY, encoded(KnownStorageCounters, { count, updateCount: updateCount + 1 }));
}

function countersIn(store: StoreReader): KnownStorageCounters {
  return readRow(store, COUNTERS_KEY, KnownStorageCounters) ?? { count: 0, updateCount: 0 };
}

function keyOf(storageId: string): Buffer {
  return Buffer.from(String.fromCharCode(Table.KNOWN_STORAGES) + storageId, 'utf8');
}
