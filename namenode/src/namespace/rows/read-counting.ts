import type { StoreReader, StoreWriter } from '@rfs/base/store';

/** Counts the rows that are read through it. */
export class ReadCountingReader<Rows extends StoreReader = StoreReader> implements StoreReader {
  rowsRead = 0;
  protected readonly rows: Rows;

  constructor(rows: Rows) {
    this.rows = rows;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    this.rowsRead++;
    return this.rows.get(key);
  }

  range(...[from, to, visit, reverse, skipsDamage]: Parameters<StoreReader['range']>): void {
    const counting = (key: Uint8Array, value: Uint8Array): boolean => {
      this.rowsRead++;
      return visit(key, value);
    };
    this.rows.range(from, to, counting, reverse, skipsDamage);
  }
}

/** A write transaction that counts the rows that are read through it. */
export class ReadCountingWriter extends ReadCountingReader<StoreWriter> implements StoreWriter {
  put(key: Uint8Array, value: Uint8Array): void {
    this.rows.put(key, value);
  }

  delete(key: Uint8Array): void {
    this.rows.delete(key);
  }
}
