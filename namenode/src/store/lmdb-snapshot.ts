import { assert } from '@rfs/base/assert';
import type { StoreSnapshot } from '@rfs/base/store';
import type { Transaction } from 'lmdb';
import type { LmdbNativeDatabase } from './lmdb-database.js';
import { LmdbReader } from './lmdb-reads.js';
import type { WriteBuffer } from './write-buffer/write-buffer.js';

/** A read transaction of LMDB, together with a copy of the rows that were still in memory when it began. */
export class LmdbSnapshot extends LmdbReader implements StoreSnapshot {
  private readonly transaction: Transaction;
  private readonly open: Set<StoreSnapshot>;
  private closed = false;

  /** @param open the set of open snapshots, which contains this one until it is closed */
  constructor(database: LmdbNativeDatabase, buffer: WriteBuffer, open: Set<StoreSnapshot>) {
    const transaction = database.useReadTransaction();
    super(database, buffer, transaction);
    this.transaction = transaction;
    this.open = open.add(this);
  }

  override get(key: Uint8Array): Uint8Array | undefined {
    assert(!this.closed, 'the snapshot is closed');
    return super.get(key);
  }

  override range(...range: Parameters<LmdbReader['range']>): void {
    assert(!this.closed, 'the snapshot is closed');
    super.range(...range);
  }

  close(): void {
    if (this.closed) return;
    this.closed = true;
    this.open.delete(this);
    this.transaction.done();
  }
}
