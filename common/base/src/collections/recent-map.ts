/** The part of `Map` that a generation needs. */
interface Generation<K, V> {
  readonly size: number;
  has(key: K): boolean;
  get(key: K): V | undefined;
  set(key: K, value: V): unknown;
}

/**
 * Keeps the most recently set entries, between one and two generations of them. The older generation is dropped as a
 * whole, so unlike an LRU cache it needs no memory for their order.
 */
export class RecentMap<K, V> {
  private readonly generationSize: number;
  private readonly newGeneration: () => Generation<K, V>;
  private newer: Generation<K, V>;
  private older: Generation<K, V>;

  constructor(generationSize: number, newGeneration: () => Generation<K, V> = () => new Map()) {
    this.generationSize = generationSize;
    this.newGeneration = newGeneration;
    this.newer = newGeneration();
    this.older = newGeneration();
  }

  get(key: K): V | undefined {
    if (this.newer.has(key)) return this.newer.get(key);
    return this.older.has(key) ? this.older.get(key) : undefined;
  }

  set(key: K, value: V): void {
    this.newer.set(key, value);
    if (this.newer.size < this.generationSize) return;
    this.older = this.newer;
    this.newer = this.newGeneration();
  }
}
