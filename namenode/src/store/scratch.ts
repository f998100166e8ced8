import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { closeOnExec } from '@rfs/base/system';
import { open, type RootDatabase } from 'lmdb';

/** A key of non-negative numbers. Only the last component may be a string, of at most 1,000 bytes. */
export type ScratchKey = readonly (number | string)[];

/** The number of values that an iteration keeps in memory, and the number of `forEach` items per transaction. */
const BATCH = 1000;
const NUMBER_BYTES = 8;
/** Neither a number nor UTF-8 begins with this byte. */
const ABOVE_ALL = 0xff;

/**
 * Sorted tables in a temporary file, for a computation whose state does not fit on the heap. All calls block. The file has no
 * name, so not even a crash leaves it behind.
 */
export class ScratchDatabase {
  private readonly database: RootDatabase<unknown, Uint8Array>;
  private tables = 0;

  /** @param parent a directory on the disk that is to be used */
  constructor(parent: string) {
    const directory = mkdtempSync(join(parent, 'rfs-scratch-'));
    try {
      this.database = open({
        path: directory,
        noSubdir: false,
        keyEncoding: 'binary',
        noSync: true,
        overlappingSync: false,
      });
      closeOnExec(join(directory, 'data.mdb'));
    } finally {
      rmSync(directory, { recursive: true });
    }
  }

  /** A new, empty table. Its values are plain data: numbers, strings, bytes, and arrays and objects of them. */
  table<Value>(): ScratchTable<Value> {
    return new ScratchTable(this.database, ++this.tables);
  }

  /**
   * Runs a loop that writes to tables, in batched transactions. PERF: outside this loop, each write is its own
   * transaction.
   */
  forEach<Item>(items: Iterable<Item>, visit: (item: Item) => void): void {
    const iterator = items[Symbol.iterator]();
    for (let isDone = false; !isDone;) {
      this.database.transactionSync(() => {
        for (let count = 0; count < BATCH && !isDone; count++) {
          const next = iterator.next();
          if (next.done) isDone = true;
          else visit(next.value);
        }
      });
    }
  }

  close(): void {
    void this.database.close();
  }
}

export class ScratchTable<Value> {
  /** The number of calls of `append`. */
  appended = 0;
  private readonly database: RootDatabase<unknown, Uint8Array>;
  private readonly id: number;

  constructor(database: RootDatabase<unknown, Uint8Array>, id: number) {
    this.database = database;
    this.id = id;
  }

  get(key: ScratchKey): Value | undefined {
    return this.database.get(this.encode(key)) as Value | undefined;
  }

  put(key: ScratchKey, value: Value): void {
    this.database.putSync(this.encode(key), value);
  }

  /** Adds a value at the end of the list with this prefix. Returns the number of values that the table had before. */
  append(prefix: ScratchKey, value: Value): number {
    this.put([...prefix, this.appended], value);
    return this.appended++;
  }

  /** The values whose keys begin with a prefix, in the order of the keys. It includes those that are appended meanwhile. */
  *values(prefix: ScratchKey = []): Generator<Value, void> {
    let start = this.encode(prefix);
    const end = followedBy(start, ABOVE_ALL);
    for (;;) {
      const appended = this.appended;
      const page = [...this.database.getRange({ start, end, limit: BATCH })];
      for (const { value } of page) yield value as Value;
      const last = page.at(-1);
      if (last === undefined || (page.length < BATCH && this.appended === appended)) return;
      start = followedBy(last.key, 0);
    }
  }

  private encode(key: ScratchKey): Buffer {
    const sizeOf = (component: number | string): number =>
      typeof component === 'number' ? NUMBER_BYTES : Buffer.byteLength(component);
    const bytes = Buffer.allocUnsafe(key.reduce((sum: number, component) => sum + sizeOf(component), 1));
    let at = bytes.writeUInt8(this.id);
    for (const component of key)
      at = typeof component === 'number' ? bytes.writeDoubleBE(component, at) : at + bytes.write(component, at);
    return bytes;
  }
}

function followedBy(key: Uint8Array, byte: number): Buffer {
  const longer = Buffer.allocUnsafe(key.length + 1).fill(byte, key.length);
  longer.set(key);
  return longer;
}
