import { LRUCache } from 'lru-cache';

/** A cache of at most `capacity` entries. When it is full, the entry that was used least recently is dropped. */
export class LruCache<K extends {}, V extends {}> extends LRUCache<K, V> {
  constructor(capacity: number) {
    // The option `max` would allocate the whole capacity at once, and most of these caches stay nearly empty.
    super({ maxSize: capacity, sizeCalculation: () => 1 });
  }
}
