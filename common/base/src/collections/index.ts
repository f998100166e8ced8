export { FairWorkQueue } from './fair-work-queue.js';
export { IdToIntMap } from './id-map.js';
export { addToMultimap, binarySearchFirst, maxOf, minOf, pushAll } from './lists.js';
export { LruCache } from './lru.js';
export { PerUserPermits } from './per-user-permits.js';
export { RecentMap } from './recent-map.js';
export { RingBuffer } from './ring.js';
export { RoundRobinQueue } from './round-robin.js';
export { ConcurrencyLimit, forEachConcurrently } from './task-pool.js';
