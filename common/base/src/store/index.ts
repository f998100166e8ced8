export type { LocalStore, Store, StoreReader, StoreSnapshot, StoreWriter } from './contract.js';
export { catchStoreCorruption, StoreCorruption } from './corruption.js';
export { RowMiss, RowMissScope } from './row-miss.js';
