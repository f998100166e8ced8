import type { StoreReader, StoreWriter } from '@rfs/base/store';

/** A write transaction that counts the rows that are read through it. */
export class ReadCountingWriter implements StoreWriter {
  rowsRead = 0;
  private readonly writer: StoreWriter;

  constructor(writer: StoreWriter) {
    this.writer = writer;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    this.rowsRead++;
    return this.writer.get(key);
  }

  range(...[from, to, visit, reverse, skipsDamage]: Parameters<StoreReader['range']>): void {
    const counting = (key: Uint8Array, value: Uint8Array): boolean => {
      this.rowsRead++;
      return visit(key, value);
    };
    this.writer.range(from, to, counting, reverse, skipsDamage);
  }

  put(key: Uint8Array, value: Uint8Array): void {
    this.writer.put(key, value);
  }

  delete(key: Uint8Array): void {
    this.writer.delete(key);
  }
}
