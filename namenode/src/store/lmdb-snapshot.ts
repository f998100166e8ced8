import { assert } from '@rfs/base/assert';
import type { StoreSnapshot } from '@rfs/base/store';
import type { Transaction } from 'lmdb';
import type { NativeDatabase } from './lmdb-database.js';
import { SharedValues, visitRange } from './lmdb-reads.js';
import type { WriteBuffer } from './write-buffer/write-buffer.js';

/** A read transaction of LMDB, together with a copy of the rows that were still in memory when it began. */
export class LmdbSnapshot implements StoreSnapshot {
  private readonly database: NativeDatabase;
  private readonly buffer: WriteBuffer;
  private readonly values = new SharedValues();
  private readonly transaction: Transaction;
  private readonly open: Set<StoreSnapshot>;
  private closed = false;

  /** @param open the set of open snapshots, which contains this one until it is closed */
  constructor(database: NativeDatabase, buffer: WriteBuffer, open: Set<StoreSnapshot>) {
    this.database = database;
    this.buffer = buffer;
    this.transaction = database.useReadTransaction();
    this.open = open.add(this);
  }

  get(key: Uint8Array): Uint8Array | undefined {
    assert(!this.closed, 'the snapshot is closed');
    const value = this.buffer.get(key);
    if (value !== undefined) return value ?? undefined;
    return this.values.view(this.database.getBinaryFast(key, { transaction: this.transaction }));
  }

  range(
    from: Uint8Array,
    to: Uint8Array,
    visit: (key: Uint8Array, value: Uint8Array) => boolean,
    reverse = false,
  ): void {
    assert(!this.closed, 'the snapshot is closed');
    visitRange(this.database, this.buffer, from, to, visit, reverse, this.transaction);
  }

  close(): void {
    if (this.closed) return;
    this.closed = true;
    this.open.delete(this);
    this.transaction.done();
  }
}
