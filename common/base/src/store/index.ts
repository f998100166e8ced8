export type { LocalStore, Store, StoreReader, StoreSnapshot, StoreWriter } from './contract.js';
export { StoreCorruption, unlessDamaged } from './corruption.js';
export { MissScope, RowMiss } from './miss.js';
