import type { Store, StoreReader, StoreSnapshot, StoreWriter } from '@rfs/base/store';
import { MemoryStore, STORE_DIGEST_KEY } from '@rfs/namenode/store';

const MODULUS = 2 ** 52;
/** A row that no command reads. It makes a state differ without changing any result. */
export const UNUSED_ROW_KEY = Uint8Array.of(0xf0);

/**
 * A store in memory that maintains a hash of its rows, so that replicas can be compared at every index. It can also
 * make images of itself: after power loss, LMDB has the rows of an earlier image.
 */
export class HashedMemoryStore implements Store {
  readonly backlogBytes = 0;
  /** True if a fault has changed the rows, so that they need not be those of the other members. */
  isSpoiled = false;
  private rows: MemoryStore;
  private sum: number;
  /** The writer of the current transaction, and the writer that callers get. */
  private inner: StoreWriter | undefined;
  private readonly writer: StoreWriter = {
    get: (key) => this.rows.get(key),
    range: (from, to, visit, reverse) => this.rows.range(from, to, visit, reverse),
    put: (key, value) => {
      this.leave(key);
      this.sum = (this.sum + rowHash(key, value)) % MODULUS;
      this.inner!.put(key, value);
    },
    delete: (key) => {
      this.leave(key);
      this.inner!.delete(key);
    },
  };

  constructor(rows: MemoryStore = new MemoryStore(), sum = 0) {
    this.rows = rows;
    this.sum = sum;
  }

  /**
   * Two stores with the same rows have the same hash. Stores with different rows almost certainly have different ones.
   */
  get rowsHash(): number {
    return this.sum;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.rows.get(key);
  }

  range(
    from: Uint8Array,
    to: Uint8Array,
    visit: (key: Uint8Array, value: Uint8Array) => boolean,
    reverse = false,
  ): void {
    this.rows.range(from, to, visit, reverse);
  }

  write<T>(body: (writer: StoreWriter) => T): T {
    const { sum } = this;
    try {
      return this.rows.write((writer) => {
        this.inner = writer;
        return body(this.writer);
      });
    } catch (error) {
      this.sum = sum;
      throw error;
    }
  }

  snapshot(): StoreSnapshot {
    return this.rows.snapshot();
  }

  whenDurable(done: (error: Error | null) => void): void {
    this.rows.whenDurable(done);
  }

  close(done: (error: Error | null) => void): void {
    this.rows.close(done);
  }

  /** Takes over the rows of `other`, which must not be used after that. */
  exchange(other: HashedMemoryStore): void {
    this.rows = other.rows;
    this.sum = other.sum;
    this.isSpoiled = other.isSpoiled;
  }

  /** A new store with a copy of the current rows. */
  image(): HashedMemoryStore {
    return Object.assign(new HashedMemoryStore(this.rows.reopen(), this.sum), { isSpoiled: this.isSpoiled });
  }

  private leave(key: Uint8Array): void {
    const value = this.rows.get(key);
    if (value !== undefined) this.sum = (this.sum - rowHash(key, value) + MODULUS) % MODULUS;
  }
}

/** The value that {@link HashedMemoryStore.rowsHash} must have, computed from all rows. */
export function hashOfRows(store: StoreReader): number {
  let sum = 0;
  store.range(Uint8Array.of(0), Uint8Array.of(0xff), (key, value) => {
    sum = (sum + rowHash(key, value)) % MODULUS;
    return true;
  });
  return sum;
}

/** A hash of one row, with 52 bits. The row of the digest does not count, because it has a member's own scrub position. */
function rowHash(key: Uint8Array, value: Uint8Array): number {
  if (key.length === 1 && key[0] === STORE_DIGEST_KEY[0]) return 0;
  let a = 0x811c9dc5 ^ key.length;
  let b = 0x1b873593 ^ value.length;
  for (let i = 0; i < key.length; i++) {
    a = Math.imul(a ^ key[i]!, 0x01000193);
    b = Math.imul(b ^ key[i]!, 0x85ebca6b);
  }
  for (let i = 0; i < value.length; i++) {
    a = Math.imul(a ^ value[i]!, 0x01000193);
    b = Math.imul((b ^ value[i]!) + i, 0x85ebca6b);
    b ^= b >>> 13;
  }
  return (a >>> 0) * 0x100000 + ((b >>> 0) & 0xfffff);
}
