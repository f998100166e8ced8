export { IdMap } from './id-map.js';
export { maxOf, minOf, pushAll } from './lists.js';
export { LruCache } from './lru.js';
export { Permits } from './permits.js';
export { RingBuffer } from './ring.js';
export { RoundRobinQueue } from './round-robin.js';
